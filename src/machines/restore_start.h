#pragma once
#include <optional>
#include <string>
#include <vector>

#include "machines/restore.h"
#include "plan/machines/recovery.h"

namespace kcluster {

/// Chooses the data, checks that they suit the machines, says what will be lost, asks, and puts a
/// verified copy on each machine that gets them. Nothing has stopped by then. nullopt: a dry run.
std::optional<ApprovedRecovery> begin_cluster_recovery(const ClusterRestoreOptions& options,
                                                       Members& members);

/// What ClusterRecovery::asked is for these options.
std::string asked_backup(const ClusterRestoreOptions& options);

/// Where that copy lies, decrypted, until the machine's data are built.
inline constexpr const char* kSentBackup = "/var/lib/kcluster/etcd-restore/backup";

/// The flags with which a machine reads it, and does without the members that are left out.
std::vector<std::string> restore_arguments(const ClusterRecovery& recovery);

}  // namespace kcluster
