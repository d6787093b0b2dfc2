#include "workloads/kept_volumes.h"

#include <algorithm>
#include <set>
#include <tuple>

#include "base/json_in.h"
#include "base/text.h"

namespace kcluster {
namespace {

/// A deletion makes no disk fuller, so whoever has made a mistake gets this long to notice it,
/// unless the disk is about to fill up.
constexpr std::chrono::hours kLeastKept{1};
constexpr int kCriticalPercent = 10;

bool is_within(const std::string& path, const std::string& directory) {
  return (Path(path) / "")
      .lexically_normal()
      .string()
      .starts_with((Path(directory) / "").lexically_normal().string());
}

std::string obstacle_to_removal(const LocalVolume& volume, const SeenVolumes& seen) {
  // People rescue data with a volume of their own on the same directory.
  for (const auto& other : seen.volumes)
    if (other.name != volume.name && is_within(other.path, volume.path))
      return "the volume " + other.name + " uses its directory";
  const auto node = seen.nodes.find(volume.node);
  return node == seen.nodes.end() || node->second.is_ready ? "" : "its node is not ready";
}

const DiskReport* report_on(const LocalVolume& volume, const SeenVolumes& seen) {
  const auto node = seen.nodes.find(volume.node);
  if (node == seen.nodes.end() || !node->second.short_disk) return nullptr;
  const auto& report = *node->second.short_disk;
  return report.volumes.contains(volume.name) ? &report : nullptr;
}

/// Whether the report still counts the space of a volume that is being removed, or has been.
bool is_overtaken(const DiskReport& report, const SeenVolumes& seen) {
  return std::ranges::any_of(report.volumes, [&](const std::string& name) {
    const auto volume = std::ranges::find(seen.volumes, name, &LocalVolume::name);
    return volume == seen.volumes.end() ? seen.log.removals.contains(name)
                                        : volume->released && !volume->retains;
  });
}

}  // namespace

SeenVolumes read_volumes(const Client& api, const LocalPathClass& storage_class, Time now) {
  SeenVolumes seen{storage_class, read_local_volumes(api, storage_class), read_volume_log(api)};
  std::set<std::string> names;
  for (const auto& each : seen.volumes)
    if (each.is_kept() && !each.node.empty()) names.insert(each.node);
  for (const auto& name : names)
    if (const auto node = api.get("/api/v1/nodes/" + percent_encoded(name, "-."))) {
      const auto* ready = of_type(list_in(*node, "/status/conditions"), "Ready");
      seen.nodes[name] = {ready != nullptr && string_in(*ready, "/status") == "True",
                          disk_report_of(*node, now)};
    }
  return seen;
}

std::vector<KeptVolume> kept_volumes(const SeenVolumes& seen, Seconds keep) {
  std::vector<KeptVolume> kept;
  for (const auto& each : seen.volumes) {
    if (!each.is_kept()) continue;
    const auto since = std::max(each.released.value_or(Time()), seen.log.since);
    kept.push_back({each, since, since + keep, obstacle_to_removal(each, seen)});
    if (const auto* report = report_on(each, seen)) kept.back().free_percent = report->free_percent;
  }
  std::ranges::sort(kept, {}, [](const KeptVolume& each) {
    return std::tie(each.volume.released, each.volume.name);
  });
  return kept;
}

std::vector<KeptVolume> volumes_to_remove(const SeenVolumes& seen, Seconds keep, Time now) {
  std::vector<KeptVolume> due;
  std::set<std::string> relieved;  // the nodes whose disk gets space back
  for (const auto& each : kept_volumes(seen, keep)) {
    if (!each.obstacle.empty()) continue;
    const auto* report = report_on(each.volume, seen);
    const bool makes_room =
        report != nullptr && !relieved.contains(each.volume.node) && !is_overtaken(*report, seen) &&
        (each.since + kLeastKept <= now || report->free_percent < kCriticalPercent);
    if (each.until > now && !makes_room) continue;
    due.push_back(each);
    if (report != nullptr) relieved.insert(each.volume.node);
  }
  return due;
}

}  // namespace kcluster
