#pragma once
#include "machines/commands/restore/restore.h"

namespace kcluster {

/// Executes a plan of plan/machines/recovery_plan.h, and reports its end. `prepare` carries out the
/// actions before its first checkpoint. Throws Error if it does not reach its end.
void run_recovery(const FleetPlan& plan, ClusterRecovery recovery, bool prune, Executor& executor,
                  Members& members, const std::function<void(const MachineAction&)>& prepare = {});

}  // namespace kcluster
