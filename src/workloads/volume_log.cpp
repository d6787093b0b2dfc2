#include "workloads/volume_log.h"

#include <algorithm>

#include "base/json_in.h"
#include "host/rfc3339.h"
#include "kube/objects.h"
#include "kubernetes/names.h"

namespace kcluster {
namespace {

constexpr const char* kVolumeLogName = "kcluster-removed-volumes";
constexpr std::size_t kMostRemovals = 1000;

std::string volume_log_path() {
  return std::string("/api/v1/namespaces/kube-system/configmaps/") + kVolumeLogName;
}

VolumeLog parse_volume_log(const Json& object) {
  VolumeLog log;
  if (const auto since = parse_time(string_in(object, "/data/since")))
    log = {string_in(object, "/data/history"), *since};
  const auto entries = parse_json(string_in(object, "/data/removals"));
  for (const auto& each : list_in(entries, ""))
    if (const auto time = parse_time(string_in(each, "/time")))
      log.removals[string_in(each, "/volume")] = {string_in(each, "/claim"),
                                                  string_in(each, "/node"), *time,
                                                  value_in(each, "/early") == true};
  return log;
}

}  // namespace

VolumeLog read_volume_log(const Client& api) {
  return parse_volume_log(api.get_if_allowed(volume_log_path()).value_or(Json()));
}

void note_volume_history(const std::string& history, Time now, Client& api) {
  const std::map<std::string, std::string> data{{"history", history}, {"since", rfc3339(now)}};
  if (api.create_or_keep(config_map(names::kube_system, kVolumeLogName, data))) return;
  api.change(volume_log_path(), [&](Json& object) {
    if (parse_volume_log(object).history != history) object["data"].update(Json(data));
  });
}

void note_volume_removal(const std::string& volume, const VolumeRemoval& removal, Client& api) {
  api.change(volume_log_path(), [&](Json& object) {
    auto entries = parse_json(string_in(object, "/data/removals"));
    if (!entries.is_array()) entries = Json::array();
    entries.push_back({{"volume", volume},
                       {"claim", removal.claim},
                       {"node", removal.node},
                       {"time", rfc3339(removal.time)},
                       {"early", removal.is_early}});
    if (entries.size() > kMostRemovals) entries.erase(entries.begin());
    object["data"]["removals"] = entries.dump();
  });
}

}  // namespace kcluster
