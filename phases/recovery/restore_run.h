#pragma once
#include "phases/recovery/restore.h"

namespace kcluster {

/// Shows and runs a plan of plan/fleet.h, up to where `apply` takes over. `began` is when the
/// command began a new restore. Returns the recovery as the machines have it; nullopt in a dry run.
/// Throws Error if it does not reach its end.
std::optional<ClusterRecovery> run_recovery(const FleetPlan& plan, ClusterRecovery recovery,
                                            Executor& executor, Members& members,
                                            std::optional<Time> began = {});

}  // namespace kcluster
