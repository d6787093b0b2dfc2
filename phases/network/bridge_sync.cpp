#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <sstream>

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "host/pod_routes.h"
#include "host/routes.h"
#include "kube/webhooks.h"
#include "kubernetes/paths.h"
#include "observe/node.h"
#include "phases/network/bridge.h"
#include "phases/network/cni.h"
#include "phases/network/firewall.h"
#include "phases/network/forward_rules.h"
#include "phases/network/pod_mtu.h"

namespace kcluster {
namespace {

constexpr const char* kTunnelAnnotation = "kcluster/vxlan";  // "PORT MTU", or "PORT MTU offload"
constexpr std::string_view kOffloadMark = " offload";
constexpr const char* kFirewallAnnotation = "kcluster/firewall";

/// Any such card counts, since it may lie below a bond, a VLAN or a bridge.
bool has_vmxnet3(const Files& files) {
  const auto names = attempt([&] { return files.list("/sys/bus/pci/drivers/vmxnet3"); });
  const auto is_card = [](const std::string& name) { return name.find(':') != name.npos; };
  return names && *names && std::ranges::any_of(**names, is_card);
}

/// The smallest of those interfaces; 0: unknown.
unsigned link_mtu(const std::set<std::string>& interfaces, const Facts& facts) {
  unsigned mtu = 0;
  for (const auto& address : facts.addresses)
    if (interfaces.contains(address.interface) && !address.loopback && (mtu == 0 || address.mtu < mtu))
      mtu = address.mtu;
  return mtu;
}

/// The interfaces that have one of this node's own InternalIPs.
std::set<std::string> own_interfaces(const BridgeSeen& seen, const Facts& facts) {
  std::set<std::string> interfaces;
  for (const auto& node : seen.nodes)
    for (const auto& ip : node.name == seen.node ? node.addresses : std::vector<Ip>{})
      for (const auto& address : facts.addresses)
        if (parse_ip(address.ip) == ip) interfaces.insert(address.interface);
  return interfaces;
}

void await_range(const BridgePlan& plan, const Client& api, const Clock& clock) {
  if (plan.limit <= plan.limit.zero()) return;
  await_written(api, clock, "a pod address range for node " + plan.node,
                std::chrono::duration_cast<Millis>(plan.limit),
                [&]() -> std::optional<std::string> {
                  const auto node = api.get("/api/v1/nodes/" + plan.node);
                  if (!node) return "the API server does not know the node";
                  if (!list_in(*node, "/spec/podCIDRs").empty()) return std::nullopt;
                  return "the controller manager has not assigned one";
                });
}

BridgeSeen look(const std::string& node, const BridgeCluster& cluster, const Files& files,
                const System& system) {
  BridgeSeen seen{node, cluster.ranges, {}, {}, system.pod_routes()};
  for (const auto& each : cluster.nodes) seen.nodes.push_back(each.second);
  std::ranges::stable_sort(seen.nodes, {}, &BridgeNode::created);
  const auto facts = system.facts();
  // The Node of a dry run has no address. Its kubelet would register this one.
  const auto own = std::ranges::find(seen.nodes, node, &BridgeNode::name);
  if (cluster.tunnel.port != 0 && own != seen.nodes.end() && own->addresses.empty())
    if (const auto usual = parse_ip(default_address(files, facts))) own->addresses = {*usual};
  const auto interfaces = own_interfaces(seen, facts);
  seen.vxlan_port = cluster.tunnel.port;
  seen.offload = cluster.tunnel.offload.value_or(false);
  seen.has_vmxnet3 = seen.offload && has_vmxnet3(files);
  seen.link_mtu = link_mtu(interfaces, facts);
  for (const auto& route : read_routes(files))
    seen.table.push_back({route.destination, route.gateway, interfaces.count(route.interface) > 0});
  return seen;
}

std::string owner(const BridgeWork& work, const PodRoute& route) {
  for (const auto& each : work.routes)
    if (each.route == route) return each.node;
  return {};
}

/// A kubelet chooses its own address, so a route that is refused stops no other.
void route(BridgeWork& work, System& system, const Tell& sink) {
  for (const auto& old : work.remove) {
    system.remove_pod_route(old);
    tell(sink, {Event::Kind::did, old.pods.text(), "removed the route to"});
  }
  for (const auto& fresh : work.set) {
    try {
      system.set_pod_route(fresh);
    } catch (const RefusedGateway& refused) {
      work.findings.push_back({Finding::Weight::warning, "node " + owner(work, fresh), "",
                               refused.what(), "check that node's InternalIP: kubectl get nodes -o wide"});
      std::erase_if(work.routes, [&](const NodeRoute& each) { return each.route == fresh; });
      continue;
    }
    tell(sink, {Event::Kind::did, fresh.pods.text(),
                fmt::format("set the route via {} ({}) to", fresh.via.text(), owner(work, fresh))});
  }
}

}  // namespace

BridgeNode bridge_node(const Json& object) {
  BridgeNode node{string_in(object, "/metadata/name"), {}, {}};
  node.created = string_in(object, "/metadata/creationTimestamp");
  for (const auto& range : list_in(object, "/spec/podCIDRs"))
    if (const auto cidr = parse_cidr(string_in(range, ""))) node.pods.push_back(*cidr);
  for (const auto& address : list_in(object, "/status/addresses"))
    if (string_in(address, "/type") == "InternalIP")
      if (const auto ip = parse_ip(string_in(address, "/address")); ip && ip->global_unicast())
        node.addresses.push_back(*ip);
  if (const auto& annotations = value_in(object, "/metadata/annotations"); annotations.contains(kTunnelAnnotation)) {
    const auto text = string_in(annotations.at(kTunnelAnnotation), "");
    std::istringstream(text) >> node.tunnel.port >> node.tunnel.mtu;
    node.tunnel.offload = text.ends_with(kOffloadMark);
  }
  node.has_firewall = value_in(object, "/metadata/annotations").contains(kFirewallAnnotation);
  return node;
}

TunnelEnd tunnel_end(const BridgeWork& work) {
  return work.tunnel ? TunnelEnd{work.tunnel->port, work.tunnel->mtu, work.offload_wanted}
                     : TunnelEnd();
}

void announce_tunnel(const std::string& node, const BridgeWork& work, Client& api) {
  const auto end = tunnel_end(work);
  api.change("/api/v1/nodes/" + node, [&](Json& live) {
    if (work.tunnel)
      live["metadata"]["annotations"][kTunnelAnnotation] =
          fmt::format("{} {}{}", end.port, end.mtu, end.offload ? kOffloadMark : "");
    else if (value_in(live, "/metadata/annotations").contains(kTunnelAnnotation))
      live["metadata"]["annotations"].erase(kTunnelAnnotation);
    if (work.has_firewall)
      live["metadata"]["annotations"][kFirewallAnnotation] = "on";
    else if (value_in(live, "/metadata/annotations").contains(kFirewallAnnotation))
      live["metadata"]["annotations"].erase(kFirewallAnnotation);
  });
}

BridgeCluster read_bridge_cluster(const Client& api) {
  const auto ranges = bridge_ranges(api);
  if (!ranges)
    throw Error("this cluster does not use kcluster's bridge network",
                "`kcluster pod-network remove` removes what is left of one on this node");
  BridgeCluster cluster{*ranges, {}, {}, shared_tunnel(api), has_firewall(api)};
  const auto add = [&](const Json& object) {
    cluster.nodes[string_in(object, "/metadata/name")] = bridge_node(object);
  };
  cluster.version = api.for_each("/api/v1/nodes", add).value_or("");
  return cluster;
}

BridgeWork apply_bridge(const std::string& node, const BridgeCluster& cluster, Files& files,
                        System& system, const Tell& sink) {
  const auto seen = look(node, cluster, files, system);
  auto work = plan_bridge(seen);
  if (system.tunnel() != work.tunnel) {
    system.set_tunnel(work.tunnel);
    tell(sink, {Event::Kind::did, kTunnelInterface, work.tunnel ? "set up the tunnel" : "removed the tunnel"});
    work = plan_bridge(look(node, cluster, files, system));  // routes go with their device
  }
  work.has_firewall = cluster.has_firewall;
  if (work.has_firewall)
    guard_pods(work.filtered, files, system, sink);  // before any pod can start
  else
    remove_stopped_firewall(files, system, sink);
  files.write(paths::cni_config, cni_config(work.pods, work.mtu).dump(2) + "\n", {0644});
  route(work, system, sink);
  if (work.tunnel) set_mtu_of_running_pods(work.mtu, system, sink);
  accept_pod_traffic(seen.cluster, system, sink);
  if (system.masquerades() != work.masquerades) {
    system.set_masquerades(work.masquerades);
    tell(sink, {Event::Kind::did, work.pods.front().text(),
                "masquerade traffic that leaves the cluster from"});
  }
  return work;
}

BridgeWork sync_bridge(const BridgePlan& plan, const Client& api, Files& files, System& system,
                       const Clock& clock, const Tell& sink) {
  await_range(plan, api, clock);
  auto work = apply_bridge(plan.node, read_bridge_cluster(api), files, system, sink);
  for (const auto& finding : work.findings)
    tell(sink, {Event::Kind::warning, finding.name, finding.what + "; " + finding.remedy});
  return work;
}

void bridge_network(const BridgePlan& plan, Client& api, Files& files, System& system,
                    const Clock& clock, const Tell& tell) {
  announce_tunnel(plan.node, sync_bridge(plan, api, files, system, clock, tell), api);
  keep_bridge(plan, files, system, tell);
}

}  // namespace kcluster
