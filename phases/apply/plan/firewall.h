#pragma once
#include <vector>

#include "machines/plan/fleet_plan.h"

/// What `apply` does for the firewall of a cluster that exists.
namespace kcluster {

/// The machines that cannot get the image of a firewall that the file asks for.
std::vector<Finding> firewall_faults(const MachinesFile& file, const Survey& survey);

/// Before the firewall starts or is updated, so that no node is left without it.
void add_firewall_pulls(const MachinesFile& file, const Survey& survey, FleetPlan& plan);

/// Switches it on or off, repairs or updates it, and has each node follow.
void add_firewall_changes(const MachinesFile& file, const Survey& survey, FleetPlan& plan);

}  // namespace kcluster
