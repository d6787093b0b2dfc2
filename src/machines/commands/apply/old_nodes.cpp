#include "machines/commands/apply/old_nodes.h"

#include "base/json_in.h"
#include "kube/objects.h"
#include "kubernetes/names.h"
#include "phases/reconfigure/cluster.h"
#include "plan/machines/old_nodes.h"

namespace kcluster {
namespace {

constexpr const char* kOldNodes = "kcluster-old-nodes";

}  // namespace

std::map<std::string, Json> read_inheritances(const Client& api) {
  const auto stored = api.get(system_config_map(kOldNodes)).value_or(Json());
  std::map<std::string, Json> all;
  for (const auto& [node, text] : value_in(stored, "/data").items())
    all[node] = inheritance_of(parse_json(string_in(text, "")));
  return all;
}

void save_inheritance(const std::string& node, const Json& inheritance, Client& api) {
  if (inherited_marks(inheritance).empty()) return;
  api.create_or_keep(config_map(names::kube_system, kOldNodes, {}));
  api.change(system_config_map(kOldNodes),
             [&](Json& stored) { stored["data"][node] = inheritance.dump(); });
}

void forget_inheritance(const std::string& node, Client& api) {
  if (!read_inheritances(api).contains(node)) return;
  api.change(system_config_map(kOldNodes), [&](Json& stored) { stored["data"].erase(node); });
}

}  // namespace kcluster
