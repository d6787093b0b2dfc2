#pragma once
#include "cli/etcd/seal_source.h"
#include "cli/etcd/snapshot.h"
#include "phases/etcd/take_backup.h"

namespace kcluster {

/// What the command line of `kcluster etcd backup` says.
struct BackupOptions : BackupRequest {
  bool install_timer = false, remove_timer = false;
  std::string schedule = "daily";
  SealOptions seal;
};

}  // namespace kcluster
