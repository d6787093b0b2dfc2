#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "config/pod_network.h"
#include "kube/objects.h"
#include "kubernetes/firewall.h"
#include "kubernetes/names.h"
#include "kubernetes/pod_networks.h"
#include "kubernetes/readiness.h"
#include "phases/network/bridge.h"
#include "phases/network/firewall.h"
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

SharedTunnel tunnel_in(const Json& map) {
  const auto offload = string_in(map, std::string("/data/") + kTunnelOffloadKey);
  return {vxlan_port_in(map).value_or(0),
          offload.empty() ? std::nullopt : std::optional(offload == "true")};
}

void put_tunnel(const SharedTunnel& tunnel, Json& map) {
  map["data"][kKind] = builtin_network_name(tunnel.port);
  if (tunnel.offload) map["data"][kTunnelOffloadKey] = *tunnel.offload ? "true" : "false";
}

}  // namespace

SharedTunnel SharedTunnel::after(const SharedTunnel& chosen) const {
  SharedTunnel next{chosen.port, chosen.offload ? chosen.offload : offload};
  if (port == 0 && next.port != 0 && !next.offload) next.offload = true;
  return next;
}

bool SharedTunnel::is_followed_by(const TunnelEnd& node) const {
  return node.port == port && (port == 0 || node.offload == offload.value_or(false));
}

void let_nodes_watch_nodes(Client& admin) {
  admin.create_or_update(cluster_role_to_watch(kRole, "nodes"));
}

void share_bridge(const std::string& pod_subnet, Client& admin, const SharedTunnel& chosen,
                  std::optional<bool> firewall) {
  const auto* space = names::kube_system;
  auto map = config_map(space, names::pod_network, {{kRanges, pod_subnet}});
  put_tunnel(shared_tunnel(admin).after(chosen), map);
  if (firewall.value_or(has_firewall(admin))) map["data"][firewall::setting] = "true";
  admin.create_or_update(map);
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

void mark_bridge_as_leaving(Client& admin) {
  admin.change(shared_at(), [](Json& map) { map["data"][kKind] = kMovingToCalico; });
}

void unshare_bridge(Client& admin) {
  for (const auto& node : admin.list("/api/v1/nodes"))
    if (const auto seen = bridge_node(node); seen.tunnel != TunnelEnd() || seen.has_firewall)
      announce_tunnel(string_in(node, "/metadata/name"), {}, admin);
  for (const std::string kind : {"clusterrolebindings", "clusterroles",
                                 "namespaces/kube-system/rolebindings", "namespaces/kube-system/roles"})
    admin.remove("/apis/rbac.authorization.k8s.io/v1/" + kind + "/" + kRole);
  admin.remove(shared_at());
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

SharedTunnel shared_tunnel(const Client& api) {
  return tunnel_in(api.get(shared_at()).value_or(Json()));
}

unsigned shared_vxlan_port(const Client& api) { return shared_tunnel(api).port; }

void share_tunnel(const SharedTunnel& chosen, Client& admin) {
  admin.change(shared_at(), [&](Json& map) { put_tunnel(tunnel_in(map).after(chosen), map); });
}

void share_firewall(bool on, Client& admin) {
  admin.change(shared_at(), [&](Json& map) {
    map["data"].merge_patch({{firewall::setting, on ? Json("true") : Json()}});
  });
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
