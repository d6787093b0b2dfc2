#pragma once
#include <string>
#include <vector>

#include "machines/executor/members.h"
#include "machines/plan/fleet_plan.h"

namespace kcluster {

/// Why a machine with these services would not come back from a reboot, under its name. Empty if
/// the file ignores kRestartCheck.
std::vector<Finding> reboot_obstacles(const SeenMachine& machine, const NodeServices& services,
                                      const MachinesFile& file);

/// Throws Error (exit preflight) if a machine of the plan would not come back. It changes nothing.
void refuse_lasting_outage(const FleetPlan& plan, Members& members);

}  // namespace kcluster
