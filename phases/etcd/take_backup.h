#pragma once
#include <functional>
#include <optional>
#include <string>

#include "archive/sealed_file.h"
#include "observe/etcd.h"
#include "phases/etcd/archive.h"
#include "workflow/runner.h"

namespace kcluster {

struct BackupRequest {
  EtcdSeen access;
  std::string place = ".";
  bool snapshot_only = false, encrypt = false;
  std::size_t keep = 0;

  BackupNames names() const {
    if (snapshot_only) return snapshot_names;
    return encrypt ? sealed_names : archive_names;
  }
};

/// `etcd backup`. `read_key` is called for an encrypted one, once etcd has responded.
void take_backup(const BackupRequest& request, const std::function<SealSource()>& read_key,
                 Runner& runner);

struct BackupTarget {
  Path file;
  std::optional<Path> folder;  ///< named by the user, where older ones may be pruned
};

BackupTarget backup_target(const BackupRequest& options, const Files& files, Time now);
/// --keep; reports what it removes. Removes nothing, with a warning, when the new backup does not
/// continue an older one: that may then be the last copy of the data.
void prune_target(const BackupRequest& options, const BackupTarget& target, const SealSource* seal,
                  Ports& ports);

}  // namespace kcluster
