#pragma once
#include "config/machines.h"
#include "machines/plan/fleet_plan.h"
#include "phases/upgrade/plan/fleet_path.h"

namespace kcluster {

/// Gives the first upgrade of the cluster, and that of each node, a check that looks at the whole
/// path. The plan must have the upgrade's stages.
void add_upgrade_checks(const MachinesFile& file, const Survey& survey, const FleetUpgrade& upgrade,
                        FleetPlan& plan);

}  // namespace kcluster
