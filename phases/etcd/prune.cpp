#include <fmt/format.h>

#include "base/attempt.h"
#include "phases/etcd/backup_file.h"
#include "phases/etcd/stored_data.h"
#include "phases/etcd/take_backup.h"

namespace kcluster {
namespace {

/// Where in which cluster's history a backup was taken.
struct Position {
  std::string cluster;
  std::int64_t revision = 0;
};

Attempt<Position> position_of(const Path& path, const SealSource* seal, const Files& files) {
  return attempt([&] {
    const BackupFile backup(path, seal, files);
    const auto seen = examine_snapshot(backup.snapshot(), backup.digest());
    require_sound(seen, backup.name());
    return Position{read_stored_data(backup.snapshot()).cluster,
                    std::max(seen.contents.revision, seen.contents.compacted)};
  });
}

/// Why the older backups must stay; "": they may go. One that cannot be read proves nothing.
std::string reason_to_keep(const std::vector<Path>& older, const Path& newest,
                           const SealSource* seal, const Files& files) {
  const auto now = position_of(newest, seal, files);
  if (!now) return "the new backup cannot be read back: " + now.why;
  for (const auto& path : older) {
    const auto then = position_of(path, seal, files);
    if (!then) continue;
    if (!then->cluster.empty() && then->cluster != now->cluster)
      return fmt::format(
          "{} is from another cluster, or etcd has lost its data and started empty (`kcluster "
          "doctor` tells)",
          path.string());
    if (then->revision > now->revision)
      return fmt::format("{} has newer data (revision {}) than etcd has now (revision {})",
                         path.string(), then->revision, now->revision);
  }
  return {};
}

}  // namespace

void prune_target(const BackupRequest& options, const BackupTarget& target, const SealSource* seal,
                  Ports& ports) {
  if (!options.keep || !target.folder) return;
  const auto surplus = surplus_backups(target.file, options.names(), options.keep, ports.files);
  if (surplus.empty()) return;
  if (const auto why = reason_to_keep(surplus, target.file, seal, ports.files); !why.empty())
    return tell(ports.tell, {Event::Kind::warning, "--keep",
                             "no backup was removed: " + why +
                                 "; if that is intended, move the older backups elsewhere"});
  Result pruned{"pruned", Json::array(), ""};
  for (const auto& path : surplus) {
    ports.files.remove(path);
    pruned.value.push_back(path.string());
    pruned.words += fmt::format("removed {}\n", path.string());
  }
  ports.report.results.push_back(std::move(pruned));
}

}  // namespace kcluster
