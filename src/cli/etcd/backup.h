#pragma once
#include "cli/etcd/seal_source.h"
#include "cli/etcd/snapshot.h"
#include "phases/etcd/archive.h"
#include "workflow/ports.h"

namespace kcluster {

/// What the command line of `kcluster etcd backup` says.
struct BackupOptions {
  EtcdSeen access;
  std::string place = ".";
  bool snapshot_only = false, encrypt = false, dry_run = false;
  bool install_timer = false, remove_timer = false;
  std::string schedule = "daily";
  std::size_t keep = 0;
  SealOptions seal;

  BackupNames names() const {
    if (snapshot_only) return snapshot_names;
    return encrypt ? sealed_names : archive_names;
  }
};

struct BackupTarget {
  Path file;
  std::optional<Path> folder;  ///< named by the user, where older ones may be pruned
};

BackupTarget backup_target(const BackupOptions& options, const Files& files, Time now);
/// --keep; reports what it removes. Removes nothing, with a warning, when the new backup does not
/// continue an older one: that may then be the last copy of the data.
void prune_target(const BackupOptions& options, const BackupTarget& target, const SealSource* seal,
                  Ports& ports);

/// --install-timer and --remove-timer; false: neither was asked for.
bool settle_backup_timer(const Globals& globals, const BackupOptions& options);

}  // namespace kcluster
