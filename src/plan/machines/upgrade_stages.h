#pragma once
#include <string>

#include "config/machines.h"
#include "plan/machines/plan.h"
#include "plan/machines/upgrade.h"

namespace kcluster {

/// Appends the stages of all steps of the upgrade. The first upgrade of a control plane, and
/// of each kubelet, gets a check that looks at the whole path.
void add_upgrade_stages(const MachinesFile& file, const Survey& survey, const FleetUpgrade& upgrade,
                        const std::string& batch, FleetPlan& plan);

}  // namespace kcluster
