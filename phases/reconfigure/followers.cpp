#include "phases/reconfigure/followers.h"

#include "base/json_in.h"
#include "base/text.h"
#include "config/settings.h"
#include "kube/objects.h"
#include "kubernetes/names.h"
#include "node/cluster_objects.h"
#include "phases/reconfigure/cluster.h"
#include "pki/digest.h"
#include "plan/reconfigure/settings.h"

namespace kcluster {
namespace {

constexpr const char* kHistory = "kcluster-settings";

Json settings_in(const Json& history, const Json& node, const Json& stored) {
  const auto key = string_in(node, kBehindPointer);  // a kubelet can write anything there
  const auto& data = value_in(history, "/data");
  auto settings = data.contains(key) ? parse_json(data[key].get<std::string>()) : Json();
  if (!settings.is_object()) return stored;
  for (const auto* managed : {"kubernetesVersion", "controlPlaneEndpoint"})  // by other commands
    if (stored.contains(managed)) settings[managed] = stored[managed];
  return settings;
}

}  // namespace

Json settings_on(const Json& node, const Json& stored, const Client& api) {
  if (value_in(node, kBehindPointer).is_null()) return stored;
  return settings_in(api.get(system_config_map(kHistory)).value_or(Json()), node, stored);
}

void mark_followers(const NodeChange& change, Client& api) {
  const auto history = api.get(system_config_map(kHistory)).value_or(Json());
  std::map<std::string, std::string> texts;
  NodeChange marks;
  for (const auto& node : cluster_nodes(api)) {
    const auto name = string_in(node, "/metadata/name");
    const auto marked = string_in(node, kBehindPointer);
    if (name == change.node && marked.empty()) continue;
    auto running = settings_in(history, node, change.settings_before);
    running.erase(kProxySettings);
    const bool behind = affects_node(running, change.settings_after, role_of(node));
    const bool known = value_in(history, "/data").contains(marked);
    const auto key = known ? marked : hex(sha256(running.dump())).substr(0, 16);
    if (behind || known) texts[key] = running.dump();
    if (name != change.node)
      marks.objects.push_back({"/api/v1/nodes/" + name, kBehindPointer,
                               value_in(node, kBehindPointer), behind ? Json(key) : Json()});
  }
  if (!texts.empty()) {
    api.create_or_update(config_map(names::kube_system, kHistory, texts));
    share_with_nodes(kHistory, api);
  }
  edit_objects(marks, api, {});
}

}  // namespace kcluster
