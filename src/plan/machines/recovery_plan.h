#pragma once
#include "plan/machines/plan.h"
#include "plan/machines/recovery.h"

/// The planners of `etcd restore -f`. A stage's checkpoint is the name of a ClusterRecovery::Stage.
namespace kcluster {

/// From the stage that the recovery has reached, to where `apply` takes over.
FleetPlan plan_recovery_run(const MachinesFile& file, const Survey& survey,
                            const ClusterRecovery& recovery, bool keep_tokens);

/// The same with what comes before: the `preparation` of new machines, and their copies of the
/// data. `closing` is what `apply` is expected to do afterwards.
FleetPlan plan_new_recovery(const MachinesFile& file, const Survey& survey,
                            const ClusterRecovery& recovery, bool keep_tokens,
                            FleetPlan preparation, FleetPlan closing);

inline constexpr const char* kRecoveryUndone = "undone";  ///< the last checkpoint of an undo

FleetPlan plan_recovery_undo(const MachinesFile& file, const Survey& survey,
                             const ClusterRecovery& recovery, bool keep_tokens);

}  // namespace kcluster
