#pragma once
#include <cstdint>
#include <vector>

#include "host/files.h"
#include "phases/backup/backup_names.h"

namespace kcluster {

/// The backups of that cluster that have to go, so that a new one of `size` bytes leaves enough of
/// the disk free. `all` is sorted by time, and so is the result. The newest one never goes. Throws
/// Error if that is not enough.
std::vector<StoredBackup> backups_in_the_way(const std::vector<StoredBackup>& all,
                                             const std::string& cluster, std::uint64_t size,
                                             const Space& disk);

}  // namespace kcluster
