#include "status/local_path.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "host/rfc3339.h"
#include "kubernetes/remedy_commands.h"
#include "plan/machines/few_names.h"

namespace kcluster {
namespace {

constexpr std::chrono::minutes kLongestRemoval{15};
constexpr std::chrono::days kEarlyRemovalShown{7};

void warn_of_early_removals(const SeenVolumes& seen, Time now, std::vector<std::string>& warnings) {
  auto removals = seen.log.removals;
  for (const auto& each : seen.volumes)
    if (each.retains) removals.erase(each.name);  // it was claimed again at the last moment
  std::map<std::string, std::vector<std::string>> claims;
  for (const auto& [volume, each] : removals)
    if (each.is_early && each.time + kEarlyRemovalShown > now)
      claims[each.node].push_back(fmt::format("{} ({})", each.claim, rfc3339(each.time)));
  for (const auto& [node, names] : claims)
    warnings.push_back(fmt::format(
        "local-path's disk on {} ran short of space, so deleted volumes were removed early: {}",
        node, few_names(names)));
}

void warn_of_short_disks(const std::vector<KeptVolume>& kept, std::vector<std::string>& warnings) {
  std::set<std::string> nodes;
  for (const auto& each : kept)
    if (each.free_percent && each.obstacle.empty() && nodes.insert(each.volume.node).second)
      warnings.push_back(fmt::format(
          "local-path's disk on {} has {} % free, so the deleted volume of {} is removed next; "
          "free some space, or to keep it: {}",
          each.volume.node, *each.free_percent, each.volume.claim,
          command_to_keep(each.volume.name)));
}

void warn_of_late_removals(const SeenVolumes& seen, const std::vector<KeptVolume>& kept, Time now,
                           std::vector<std::string>& warnings) {
  std::vector<std::string> overdue;
  for (const auto& each : kept)
    if (each.obstacle.empty() && each.until + kLongestRemoval < now)
      overdue.push_back(each.volume.claim);
  if (!overdue.empty())
    warnings.push_back(fmt::format(
        "no control plane's timer has removed the expired volumes of {}; to install it, run: {}",
        few_names(overdue), remedy_commands::apply));
  for (const auto& each : seen.volumes)
    if (const auto noted = seen.log.removals.find(each.name);
        each.is_being_removed() && noted != seen.log.removals.end() &&
        noted->second.time + kLongestRemoval < now)
      warnings.push_back(fmt::format(
          "local-path has not removed the deleted volume of {} from {}; to see why: kubectl "
          "describe pv {}",
          each.claim, each.node, each.name));
}

}  // namespace

std::optional<LocalPathStatus> look_at_local_path(const Client& api, Time now) {
  const auto storage_class = read_local_path_class(api);
  if (!storage_class) return std::nullopt;
  const auto keep = storage_class->keep_time();
  if (!keep) return LocalPathStatus{.erases_at_once = !storage_class->retains};
  const auto seen = read_volumes(api, *storage_class, now);
  LocalPathStatus status{.keep = storage_class->keep, .kept = kept_volumes(seen, *keep)};
  warn_of_early_removals(seen, now, status.warnings);
  warn_of_short_disks(status.kept, status.warnings);
  warn_of_late_removals(seen, status.kept, now, status.warnings);
  return status;
}

}  // namespace kcluster
