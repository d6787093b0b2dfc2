#pragma once
#include "machines/executor/stages.h"

namespace kcluster {

/// Carries out one action of a plan from plan_apply() or plan_preparation().
void run_apply_step(const MachineAction& action, const FleetPlan& plan, Members& members);

}  // namespace kcluster
