#pragma once

#include "machines/executor/members.h"
#include "machines/plan/fleet_plan.h"

namespace kcluster {

/// nullptr: the action is no hook.
const Hook* hook_of(const MachineAction& action);
bool is_after_ready(const MachineAction& action);

/// Throws Error (exit preflight) if a local hook of the plan, or its `undo`, cannot start.
void refuse_missing_local_programs(const FleetPlan& plan, Members& members);

/// Runs the `undo` of that action's hook, if it has one. If that fails, it warns and returns false.
bool undo_hook(const MachineAction& action, Members& members);

}  // namespace kcluster
