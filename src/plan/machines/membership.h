#pragma once
#include <vector>

#include "config/machines.h"
#include "plan/machines/survey.h"

/// What the machines' facts say about their cluster.
namespace kcluster {

/// Sets which control plane leads, and whether there is a cluster. All must have their facts.
void elect_leader(const MachinesFile& file, Survey& survey);

/// Why they are not the nodes of one cluster that the file calls them. Throws Error (exit
/// preflight) while that cluster is half way through a change that no other command may meet.
std::vector<Finding> membership_faults(const MachinesFile& file, const Survey& survey);

}  // namespace kcluster
