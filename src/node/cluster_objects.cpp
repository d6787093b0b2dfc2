#include "node/cluster_objects.h"

#include <fmt/format.h>
#include <algorithm>

#include "base/json_in.h"
#include "kube/objects.h"
#include "kubernetes/names.h"
#include "kubernetes/nodes.h"

namespace kcluster {

std::string system_config_map(const std::string& name) {
  return "/api/v1/namespaces/kube-system/configmaps/" + name;
}

NodeRole role_of(const Json& node) {
  return is_control_plane_node(node) ? NodeRole::control_plane : NodeRole::worker;
}

std::vector<Json> cluster_nodes(const Client& api) {
  std::vector<Json> nodes = api.list("/api/v1/nodes");
  std::stable_partition(nodes.begin(), nodes.end(),
                        [](const Json& node) { return role_of(node) == NodeRole::control_plane; });
  return nodes;
}

void share_with_nodes(const std::string& name, Client& api) {
  api.create_or_update(role_to_get(names::kube_system, name, "configmaps", name));
  api.create_or_update(role_binding(names::kube_system, name, {{"Group", names::nodes}}));
}

void replace_proxy_pod(const std::string& node, Client& api) {
  constexpr const char* kPods = "/api/v1/namespaces/kube-system/pods";
  for (const auto& pod : api.list(fmt::format(
           "{}?labelSelector=k8s-app%3Dkube-proxy&fieldSelector=spec.nodeName%3D{}", kPods, node)))
    api.remove(fmt::format("{}/{}", kPods, string_in(pod, "/metadata/name")));
}

}  // namespace kcluster
