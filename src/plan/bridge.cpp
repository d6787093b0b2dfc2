#include "plan/bridge.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "base/error.h"
#include "pki/digest.h"
#include "kubernetes/pod_networks.h"

namespace kcluster {
namespace {

bool within(const Cidr& range, const Cidr& whole) {
  return whole.prefix <= range.prefix && whole.contains(range.network);
}

bool within(const Cidr& range, const std::vector<Cidr>& wholes) {
  return std::any_of(wholes.begin(), wholes.end(),
                     [&](const Cidr& whole) { return within(range, whole); });
}

bool overlaps(const Cidr& range, const std::vector<Cidr>& others) {
  return std::any_of(others.begin(), others.end(),
                     [&](const Cidr& other) { return range.overlaps(other); });
}

const BridgeNode& find_own(const BridgeSeen& seen) {
  for (const auto& node : seen.nodes)
    if (node.name == seen.node) return node;
  throw Error("the cluster has no node " + seen.node,
              "check that the kubelet is running (`journalctl -u kubelet`): it registers the node");
}

std::vector<Cidr> own_ranges(const BridgeSeen& seen) {
  const auto& own = find_own(seen);
  if (own.pods.empty())
    throw Error("node " + own.name + " has no pod subnet yet",
                "the controller manager assigns it: check that it runs with --allocate-node-cidrs");
  for (const auto& range : own.pods)
    if (!within(range, seen.cluster))
      throw Error(
          fmt::format("node {} has the pod subnet {}, which is not part of the cluster's", own.name,
                      range.text()),
          fmt::format("delete the node and join it again: kubectl delete node {}", own.name));
  return own.pods;
}

Masquerade masquerade_of(const Cidr& range, const std::vector<Cidr>& cluster) {
  const auto family = range.network.family;
  Masquerade made{range, {}};
  for (const auto& each : cluster)
    if (each.network.family == family) made.except.push_back(each);
  made.except.push_back(*parse_cidr(family == Ip::Family::v4 ? "224.0.0.0/4" : "ff00::/8"));
  return made;
}

// The kernel takes the longest prefix.
bool nearby(const Ip& ip, const std::vector<SeenRoute>& table) {
  int longest = 0;  // a default route leads anywhere, not to a neighbour
  bool found = false;
  for (const auto& row : table) {
    if (!row.to.contains(ip) || row.to.prefix < std::max(longest, 1)) continue;
    const bool direct = row.nearby && row.gateway.unspecified();
    found = row.to.prefix > longest ? direct : found || direct;
    longest = row.to.prefix;
  }
  return found;
}

/// Every node derives it from the pod range, so nobody has to publish it.
Mac tunnel_mac(const BridgeNode& node) {
  const auto digest = sha256(node.pods.front().text());
  Mac mac{0x02};  // locally administered
  std::copy_n(digest.begin(), mac.size() - 1, mac.begin() + 1);
  return mac;
}

Tunnel own_tunnel(const BridgeSeen& seen) {
  constexpr unsigned kEthernetMtu = 1500, kOverIpv4 = 50, kOverIpv6 = 70;
  const auto& own = find_own(seen);
  // All nodes have to choose the same family.
  const auto family = seen.cluster.front().network.family;
  const auto local = std::ranges::find(own.addresses, family, &Ip::family);
  if (local == own.addresses.end())
    throw Error("node " + own.name + " has no InternalIP of the pod subnet's family for its tunnel",
                "set the kubelet's --node-ip");
  const auto overhead = family == Ip::Family::v4 ? kOverIpv4 : kOverIpv6;
  const auto link_mtu = seen.link_mtu > overhead ? seen.link_mtu : kEthernetMtu;
  Tunnel tunnel{*local, seen.vxlan_port, link_mtu - overhead, tunnel_mac(own)};
  // VMware's card corrupts the checksums of tunnelled packets: ping works, and TCP does not.
  tunnel.offload = seen.offload && !seen.has_vmxnet3;
  for (const auto& range : own.pods) tunnel.addresses.insert(range.network);
  return tunnel;
}

/// kube-router needs an address of the range's family in the Node. A new Node may have none yet.
std::vector<Cidr> filtered_ranges(const BridgeNode& own) {
  auto ranges = own.pods;
  std::erase_if(ranges, [&](const Cidr& range) {
    return std::ranges::count(own.addresses, range.network.family, &Ip::family) == 0;
  });
  return ranges.empty() ? own.pods : ranges;
}

class Planner {
 public:
  explicit Planner(const BridgeSeen& seen) : seen_(seen) {}

  BridgeWork run() && {
    work_.pods = taken_ = own_ranges(seen_);
    if (seen_.vxlan_port != 0) work_.tunnel = own_tunnel(seen_);
    work_.filtered = filtered_ranges(find_own(seen_));
    work_.offload_wanted = seen_.offload;
    work_.mtu = work_.tunnel ? work_.tunnel->mtu : seen_.link_mtu;
    for (const auto& range : work_.pods)
      work_.masquerades.push_back(masquerade_of(range, seen_.cluster));
    for (const auto& node : seen_.nodes)
      if (node.name != seen_.node)
        for (const auto& range : node.pods) reach(node, range);
    compare();
    return std::move(work_);
  }

 private:
  void reach(const BridgeNode& node, const Cidr& range) {
    if (!within(range, seen_.cluster))
      return warn(node, range, "is not part of the cluster's",
                  "find out who changed it; delete the node and join it again");
    if (overlaps(range, taken_))
      return warn(node, range, "already belongs to an older node",
                  "find out who changed it; delete the node and join it again");
    taken_.push_back(range);
    if (work_.tunnel) return reach_through_tunnel(node, range, *work_.tunnel);
    if (const auto via = way(node, range)) route(node, {range, *via});
  }

  void reach_through_tunnel(const BridgeNode& node, const Cidr& range, Tunnel& tunnel) {
    constexpr unsigned kSmallestMtu = 1000;  // a node's word is not trusted below this
    const auto address = std::ranges::find(node.addresses, tunnel.local.family, &Ip::family);
    if (address == node.addresses.end())
      return warn(node, range, "cannot be reached: the node has no address of the tunnel's IP family",
                  "set the kubelet's --node-ip");
    const auto mac = tunnel_mac(node);
    tunnel.nodes[mac] = *address;
    tunnel.neighbours[range.network] = mac;
    const bool announced = node.tunnel.port == tunnel.port && node.tunnel.mtu >= kSmallestMtu;
    if (!announced)
      for (const auto& ip : node.addresses)
        if (ip.family == range.network.family && nearby(ip, seen_.table)) return route(node, {range, ip});
    route(node, {range, range.network, announced ? std::min(tunnel.mtu, node.tunnel.mtu) : tunnel.mtu});
  }

  std::optional<Ip> way(const BridgeNode& node, const Cidr& range) {
    const bool v4 = range.network.family == Ip::Family::v4;
    bool any = false;
    for (const auto& ip : node.addresses) {
      if (ip.family != range.network.family) continue;
      if (nearby(ip, seen_.table)) return ip;
      any = true;
    }
    if (any)
      warn(node, range, "cannot be reached: the node is not on the same network segment",
           kUseVxlan);
    else
      warn(node, range, fmt::format("cannot be reached: the node has no IPv{} address", v4 ? 4 : 6),
           "set the kubelet's --node-ip to an address of each IP family");
    return std::nullopt;
  }

  void route(const BridgeNode& node, const PodRoute& route) {
    for (const auto& row : seen_.table) {
      if (row.to != route.pods || is_ours(row)) continue;
      if (row.gateway == route.via) return;  // another hand did the same
      return warn(node, route.pods, "has another route, which was not changed",
                  fmt::format("see `ip route show {}`", route.pods.text()));
    }
    work_.routes.push_back({node.name, route});
  }

  bool is_ours(const SeenRoute& row) const {
    return std::ranges::any_of(seen_.routes, [&](const PodRoute& each) {
      return each.pods == row.to && each.via == row.gateway;
    });
  }

  bool is_set(const PodRoute& route) const {
    return std::find(seen_.routes.begin(), seen_.routes.end(), route) != seen_.routes.end();
  }

  void compare() {
    for (const auto& each : work_.routes)
      if (!is_set(each.route)) work_.set.push_back(each.route);
    for (const auto& old : seen_.routes)
      if (std::none_of(work_.routes.begin(), work_.routes.end(),
                       [&](const NodeRoute& each) { return each.route.pods == old.pods; }))
        work_.remove.push_back(old);
  }

  void warn(const BridgeNode& node, const Cidr& range, const std::string& what,
            const std::string& remedy) {
    work_.findings.push_back({Finding::Weight::warning,
                              "node " + node.name,
                              {},
                              fmt::format("its pod subnet {} {}", range.text(), what),
                              remedy});
  }

  const BridgeSeen& seen_;
  BridgeWork work_;
  std::vector<Cidr> taken_;
};

}  // namespace

BridgeWork plan_bridge(const BridgeSeen& seen) { return Planner(seen).run(); }

}  // namespace kcluster
