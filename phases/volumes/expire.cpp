#include "phases/volumes/expire.h"

namespace kcluster {
namespace {

std::string volume_path(const LocalVolume& volume) { return kVolumesPath + ("/" + volume.name); }

/// A new volume is known by being younger than the class, which may be created again.
void mark_new_volumes(const SeenVolumes& seen, Client& api) {
  for (const auto& each : seen.volumes)
    if (each.follows_key && each.retains && !each.is_marked)
      api.change(volume_path(each), [&](Json& live) {
        const auto now = local_volume(live, seen.storage_class);
        if (now.follows_key && now.retains) set_reclaim_policy(live, kRetain);
      });
}

/// False: somebody has bound or changed it since it was listed.
bool hand_to_provisioner(const LocalVolume& volume, const LocalPathClass& storage_class,
                         Client& api) {
  return api.get(volume_path(volume)) && api.change(volume_path(volume), [&](Json& live) {
    const auto now = local_volume(live, storage_class);
    if (now.is_kept() && now.released == volume.released) set_reclaim_policy(live, kDelete);
  });
}

}  // namespace

std::vector<KeptVolume> expire_volumes(const std::function<std::string()>& history, Time now,
                                       Client& api) {
  const auto storage_class = read_local_path_class(api).value_or(LocalPathClass());
  const auto keep = storage_class.keep_time();
  if (!keep) return {};
  if (const auto current = history(); read_volume_log(api).history != current)
    note_volume_history(current, now, api);
  const auto seen = read_volumes(api, storage_class, now);
  mark_new_volumes(seen, api);
  std::vector<KeptVolume> removed;
  for (const auto& each : volumes_to_remove(seen, *keep, now)) {
    const auto& volume = each.volume;
    note_volume_removal(volume.name, {volume.claim, volume.node, now, each.until > now}, api);
    if (hand_to_provisioner(volume, storage_class, api)) removed.push_back(each);
  }
  return removed;
}

}  // namespace kcluster
