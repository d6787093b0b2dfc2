#pragma once
#include <cstdint>
#include <vector>

#include "host/files.h"
#include "phases/backup/backup_store.h"

namespace kcluster {

/// The backups of that cluster that have to go, so that a new one of `size` bytes leaves enough of
/// the disk free. `all` is sorted by time, and so is the result. The newest one never goes. Throws
/// Error if that is not enough.
std::vector<StoredBackup> backups_in_the_way(const std::vector<StoredBackup>& all,
                                             const std::string& cluster, std::uint64_t size,
                                             const Space& disk);

/// The same for a file of changes. On a disk that is short of space anyway, none has to go: that
/// would cost a backup every minute.
std::vector<StoredBackup> backups_in_the_way_of_changes(const std::vector<StoredBackup>& all,
                                                        const std::string& cluster,
                                                        std::uint64_t size, const Space& disk);

/// Removes them with their changes, and warns of each.
void remove_for_room(const std::vector<StoredBackup>& backups, BackupStore& store,
                     const Tell& sink);

/// Whether it is paths::own_backups, the only place whose disk kcluster watches.
bool is_own_backup_directory(const std::string& location);

}  // namespace kcluster
