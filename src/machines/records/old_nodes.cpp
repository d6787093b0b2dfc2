#include "machines/records/old_nodes.h"

#include "base/json_in.h"
#include "kube/objects.h"
#include "kubernetes/names.h"
#include "machines/records/machine_records.h"
#include "node/cluster_objects.h"
#include "plan/machines/old_nodes.h"

namespace kcluster {
namespace {

constexpr const char* kOldNodes = "kcluster-old-nodes";

}  // namespace

std::map<std::string, Json> read_inheritances(const Client& api) {
  auto all = read_json_entries(kOldNodes, api);
  for (auto& entry : all) entry.second = inheritance_of(entry.second);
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
