#pragma once
#include "cli/etcd/seal_source.h"
#include "cli/etcd/snapshot.h"
#include "phases/backup/take_backup.h"

namespace kcluster {

/// What the command line of `kcluster etcd backup` says.
struct BackupOptions : BackupRequest {
  bool install_timer = false, remove_timer = false, changes_only = false;
  std::string schedule = "daily";
  SealOptions seal;
  bool no_encrypt = false;
  std::string keep_for;
};

/// Completes the options from one another. Throws Error (exit usage) for those that conflict.
void settle_backup_options(BackupOptions& options, const Globals& globals);

/// Throws Error (exit usage) if there is none, or it is a public key.
SealSource read_backup_key(const BackupOptions& options, Runner& runner);

/// On standard error if the backup itself went to standard output.
void print_backup_results(const BackupOptions& options, const Report& report,
                          const Globals& globals);

}  // namespace kcluster
