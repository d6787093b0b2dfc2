#pragma once
#include <optional>
#include <string>
#include <vector>

#include "phases/recovery/restore.h"
#include "plan/machines/recovery.h"

namespace kcluster {

/// Chooses the data, checks that they suit the machines, says what will be lost, asks, and runs
/// the restore. No machine stops before each has a verified copy. nullopt: a dry run.
std::optional<ApprovedRecovery> begin_cluster_recovery(const ClusterRestoreOptions& options,
                                                       Executor& executor, Members& members);

/// What ClusterRecovery::asked is for these options.
std::string asked_backup(const ClusterRestoreOptions& options);

}  // namespace kcluster
