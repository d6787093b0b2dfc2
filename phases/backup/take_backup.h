#pragma once
#include <functional>

#include "phases/backup/backup_destination.h"
#include "status/last_backup.h"
#include "workflow/runner.h"

namespace kcluster {

/// `etcd backup`. `read_key` is called for an encrypted one, once etcd has responded.
void take_backup(const BackupRequest& request, const std::function<SealSource()>& read_key,
                 Runner& runner);

/// `etcd backup --changes-only`: saves what has changed since the last time. After a gap, it takes
/// a backup instead, which removes no older one.
void save_changes(const BackupRequest& request, const std::function<SealSource()>& read_key,
                  Runner& runner);

/// For `kcluster status`. A failure is only a warning.
void note_for_status(const LastBackup& backup, BackupEvent event, Runner& runner);

}  // namespace kcluster
