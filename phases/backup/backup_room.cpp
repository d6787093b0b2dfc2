#include "phases/backup/backup_room.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/error.h"
#include "base/size_text.h"
#include "kubernetes/paths.h"
#include "phases/backup/changes/store.h"
#include "report/columns.h"

namespace kcluster {
namespace {

constexpr std::uint64_t kLeastFree = 2ULL << 30U;

/// With less than 15 % of its disk free, a kubelet evicts pods unless it has other thresholds.
std::uint64_t reserve_of(const Space& disk) { return disk.total / 100 * 15; }

std::string bytes_text(std::uint64_t bytes) { return size_text(static_cast<std::int64_t>(bytes)); }

}  // namespace

std::vector<StoredBackup> backups_in_the_way(const std::vector<StoredBackup>& all,
                                             const std::string& cluster, std::uint64_t size,
                                             const Space& disk) {
  auto removable = all;
  std::erase_if(removable, [&](const auto& each) { return each.position.cluster != cluster; });
  if (!removable.empty()) removable.pop_back();
  // On a disk that is beyond its reserve anyway, a new backup only replaces old ones.
  const auto wanted = std::min(reserve_of(disk), disk.free);
  auto free = disk.free;
  auto end = removable.begin();
  for (; free < size + wanted && end != removable.end(); ++end) free += end->size;
  const auto least = disk.free < reserve_of(disk) ? kLeastFree : reserve_of(disk);
  if (free >= size + least) return {removable.begin(), end};
  throw Error(
      fmt::format("the disk of {} has {} free; a backup needs {}, and {} must stay free",
                  paths::own_backups, bytes_text(disk.free), bytes_text(size), bytes_text(least)),
      "free some space, or set backup.directory or backup.destination in the Machines file");
}

std::vector<StoredBackup> backups_in_the_way_of_changes(const std::vector<StoredBackup>& all,
                                                        const std::string& cluster,
                                                        std::uint64_t size, const Space& disk) {
  const bool is_short = disk.free < reserve_of(disk);
  return backups_in_the_way(is_short ? std::vector<StoredBackup>() : all, cluster, size, disk);
}

void remove_for_room(const std::vector<StoredBackup>& backups, BackupStore& store,
                     const Tell& sink) {
  for (const auto& each : backups) {
    store.remove(each);
    ChangeStore(store).remove_chain(each.name);
    tell(sink, {Event::Kind::warning, store.location(each.name),
                "removed early, because its disk is short of space"});
  }
}

bool is_own_backup_directory(const std::string& location) {
  return Path(location) / "" == Path(paths::own_backups) / "";
}

}  // namespace kcluster
