#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "config/pod_network.h"
#include "kube/objects.h"
#include "kubernetes/names.h"
#include "kubernetes/readiness.h"
#include "phases/network/bridge.h"
#include "plan/machines/differences.h"

namespace kcluster {
namespace {

constexpr const char* kRole = "kcluster:pod-network";
std::string shared_at() {
  return std::string("/api/v1/namespaces/") + names::kube_system + "/configmaps/" +
         names::pod_network;
}

constexpr const char *kKind = "kind", *kRanges = "podSubnet";

/// nullopt: it is not the built-in network. Version 0.2.0 takes "vxlan" for that, and so leaves the
/// node's routes alone.
std::optional<unsigned> vxlan_port_in(const Json& map) {
  const std::vector words{string_in(map, std::string("/data/") + kKind)};
  const auto choice = attempt([&] { return parse_pod_network(words, "/"); });
  if (!choice || choice->kind != PodNetworkChoice::Kind::bridge) return std::nullopt;
  return choice->vxlan_port;
}

}  // namespace

void let_nodes_watch_nodes(Client& admin) {
  admin.create_or_update(cluster_role_to_watch(kRole, "nodes"));
}

void share_bridge(const std::string& pod_subnet, Client& admin, unsigned vxlan_port) {
  const auto* space = names::kube_system;
  admin.create_or_update(
      config_map(space, names::pod_network, {{kKind, builtin_network_name(vxlan_port)}, {kRanges, pod_subnet}}));
  admin.create_or_update(role_to_get(space, kRole, "configmaps", names::pod_network));
  admin.create_or_update(
      role_binding(space, kRole, {{"Group", names::nodes}, {"Group", names::bootstrappers}}));
  let_nodes_watch_nodes(admin);
  // A bootstrap token gives no more by this than it gets by joining.
  auto binding = cluster_role_binding(kRole, kRole, {"Group", names::nodes});
  binding["subjects"].push_back(binding["subjects"].front());
  binding["subjects"].back()["name"] = names::bootstrappers;
  admin.create_or_update(binding);
}

std::optional<std::vector<Cidr>> bridge_ranges(const Client& api) {
  const auto map = api.get(shared_at());
  if (!map || !vxlan_port_in(*map)) return std::nullopt;
  const auto text = string_in(*map, std::string("/data/") + kRanges);
  const auto ranges = parse_cidrs(text);
  if (!ranges || ranges->empty())
    throw Error(
        std::string("ConfigMap ") + names::kube_system + "/" + names::pod_network +
            " has no valid pod subnets: \"" + text + "\"",
        "set its podSubnet to networking.podSubnet of ConfigMap kube-system/kubeadm-config");
  return ranges;
}

unsigned shared_vxlan_port(const Client& api) {
  return vxlan_port_in(api.get(shared_at()).value_or(Json())).value_or(0);
}

void share_vxlan_port(unsigned port, Client& admin) {
  admin.change(shared_at(), [&](Json& map) { map["data"][kKind] = builtin_network_name(port); });
}

// a cluster whose pods are not bridged does not let a kubelet ask
bool bridge_wanted(const Client& api) {
  return api.look(shared_at()) == Presence::present && bridge_ranges(api).has_value();
}

std::string bridge_peer(const Client& api) {
  const auto nodes = attempt([&] {
    return api.list(std::string("/api/v1/nodes?labelSelector=") + names::control_plane_label);
  });
  for (const auto& node : nodes.value.value_or(std::vector<Json>{}))
    if (readiness(node).ready) return internal_address(node);
  return "";
}

}  // namespace kcluster
