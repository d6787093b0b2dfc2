#pragma once
#include "config/machines.h"
#include "machines/fleet.h"
#include "plan/machines/plan.h"
#include "plan/reset/plan.h"
#include "ports/ports.h"

namespace kcluster {

/// Carries out the plan and waits until new nodes are ready. Failures are left in the fleet: that
/// of a new worker ends only its own actions, any other ends the run. Whether it ran to its end.
bool apply_plan(const MachinesFile& file, const Survey& survey, const ApplyPlan& plan, Fleet& fleet,
                Ports& here);

/// Resets the workers side by side, then the control planes one by one.
void reset_machines(const Survey& survey, const ResetChoices& choices, Fleet& fleet);

}  // namespace kcluster
