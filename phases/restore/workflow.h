#pragma once
#include <memory>
#include <string>

#include "phases/backup/backup_file.h"
#include "phases/restore/table.h"
#include "workflow/confirm.h"

namespace kcluster {

/// What the command line of `kcluster etcd restore` says.
struct RestoreOptions {
  BackupChoice backup;
  RestoreChoices choices;
  bool undo = false;
  bool pki = false;         ///< onto a machine without a cluster; only then what follows counts
  std::string node_config;  ///< file with the node's own documents: InitConfiguration
  std::string node_name;
  std::vector<std::string> ignore_preflight_errors;
  std::string endpoint = {}, virtual_ip = {};  ///< instead of the archive's endpoint
  std::string plan_file = {};  ///< a restore file: several new machines form one etcd cluster
};

/// Throws Error (exit usage) if it is missing or invalid.
RestoreSpec read_restore_file(const std::string& file, const Files& files);

/// The restore of that backup as the one member that this node is.
RestoreSpec begin_restore(const RestoreOptions& options, const BackupFile& backup,
                          const Advance& pace, const SeenRestore& seen, const Clock& clock);
/// By how much the revision rises: as wanted, else default_bump().
std::int64_t bump_of(std::optional<std::int64_t> wanted, const SnapshotReport& snapshot, Time now);
/// Of a new etcd cluster: nobody who holds an old one can join it by chance.
std::string fresh_cluster_token();

/// Verifies the snapshot, and throws Error unless the node with these files could decrypt its data.
SnapshotReport examine_for_restore(const RestoreSource& source, const std::string& name,
                                   const Files& files);
/// The CA of the cluster's clients, as an archive has it; "" if it does not.
std::string archived_client_ca(const Files& archived);
/// The result of a dry run.
Result would_restore(const EtcdRestorePlan& plan, const SnapshotReport& snapshot);

/// The restore of that backup onto this node's one member: the one that was cut off, or a new one.
/// Throws Error (usage) where etcd has other members, too, or the backup is of another cluster.
struct SettledRestore {
  BegunRestore begun;
  EtcdRestorePlan plan;
};
SettledRestore settle_restore(const RestoreOptions& options, const BackupFile& backup,
                              const RestoreSource& source, const Ports& ports);
/// Runs it to its end, or lets the old data come back; nobody is asked. The node is held.
void restore_settled(SettledRestore settled, Runner& runner);

/// Restores the backup on the only control plane. A dry run verifies it and reports the phases.
void restore_here(const RestoreOptions& options, const Confirm& confirm, Runner& runner);

/// Brings back the data that the last restore set aside.
void undo_restore(const RestoreOptions& options, Runner& runner);

/// --pki: a machine without a cluster gets the archived files and data, and starts the control plane
/// that ran (phases/backup/replacement/plan.h).
void restore_with_pki(const RestoreOptions& options, Runner& runner,
                      const std::function<void()>& show_result);

}  // namespace kcluster
