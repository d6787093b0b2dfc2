#pragma once
#include <string>
#include <vector>

#include "machines/plan/fleet_plan.h"

namespace kcluster {

/// The protections that the plan switches off, each once: "the scheduled backups".
std::vector<std::string> lost_protections(const FleetPlan& plan, const MachinesFile& file,
                                          const Survey& survey);

}  // namespace kcluster
