#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/event.h"
#include "base/report.h"
#include "host/clock.h"
#include "host/files.h"
#include "host/system.h"
#include "kube/client.h"
#include "plan/bridge.h"

namespace kcluster {

/// What the cluster says about the tunnel of its built-in network.
struct SharedTunnel {
  unsigned port = 0;  ///< 0: it routes directly, or the cluster has another network
  /// Whether nodes use checksum offload. nullopt: the tunnel is older than this setting, and they
  /// do not.
  std::optional<bool> offload = {};

  /// After that choice. What it leaves open stays as it is, and a new tunnel gets offload.
  SharedTunnel after(const SharedTunnel& chosen) const;
  /// Whether the node has announced a tunnel with these settings, or none if there is none.
  bool is_followed_by(const TunnelEnd& node) const;
  bool operator==(const SharedTunnel&) const = default;
};

/// Stores in the cluster that its pods are bridged and in which ranges (ConfigMap
/// kube-system/kcluster-pod-network, for nodes and those who join by token), and lets nodes list
/// and watch nodes: since v1.32 the node authorizer shows a kubelet its own Node alone.
/// Without `firewall`, that setting stays as it is.
void share_bridge(const std::string& pod_subnet, Client& admin, const SharedTunnel& chosen = {},
                  std::optional<bool> firewall = {});
/// That right alone. The clusters of earlier releases only let nodes list.
void let_nodes_watch_nodes(Client& admin);

/// The ranges of all pods as shared; nullopt: this cluster's pods are not bridged by kcluster.
std::optional<std::vector<Cidr>> bridge_ranges(const Client& api);
SharedTunnel shared_tunnel(const Client& api);
/// Only its port.
unsigned shared_vxlan_port(const Client& api);
/// Changes only that. Each node's service follows as soon as one node announces the change.
void share_tunnel(const SharedTunnel& chosen, Client& admin);
/// Likewise. The firewall's own objects are in phases/network/firewall.h.
void share_firewall(bool on, Client& admin);
/// Whether a node that joins takes part; for bootstrap tokens, nodes and administrators.
bool bridge_wanted(const Client& api);

/// The address of a ready control plane. "" also if a joining node may not ask, as in a cluster
/// that was created before it could.
std::string bridge_peer(const Client& api);

/// This node's whole part, as the kubelet or an administrator: sync_bridge(), announce_tunnel(),
/// then keep_bridge().
void bridge_network(const BridgePlan& plan, Client& api, Files& files, System& system,
                    const Clock& clock, const Tell& tell);

/// Waits up to the plan's limit (zero: not at all) for this node's range, then writes the CNI
/// configuration, sets and removes routes, masquerades. What could not be reached is told as
/// warnings, and in the result's findings. Error when the cluster's pods are not bridged.
BridgeWork sync_bridge(const BridgePlan& plan, const Client& api, Files& files, System& system,
                       const Clock& clock, const Tell& tell);

/// Tells the other nodes, in annotations of its Node, whether this node's tunnel is up, and whether
/// it takes the firewall to be on.
void announce_tunnel(const std::string& node, const BridgeWork& work, Client& api);
TunnelEnd tunnel_end(const BridgeWork& work);

/// What of the cluster decides a node's part.
struct BridgeCluster {
  std::vector<Cidr> ranges;
  std::map<std::string, BridgeNode> nodes;
  std::string version;  ///< the resourceVersion of the nodes' list
  SharedTunnel tunnel = {};
  bool has_firewall = false;
};
BridgeNode bridge_node(const Json& object);
/// Error when the cluster's pods are not bridged.
BridgeCluster read_bridge_cluster(const Client& api);
/// The part of sync_bridge() that needs no API server. It tells no warnings.
BridgeWork apply_bridge(const std::string& node, const BridgeCluster& cluster, Files& files,
                        System& system, const Tell& tell);

/// Installs and starts the systemd service that runs watch_bridge(), in place of the timer of
/// earlier releases. Where systemd drives no kubelet a warning is told.
void keep_bridge(const BridgePlan& plan, Files& files, System& system, const Tell& tell);
bool has_bridge_timer(const Files& files);

/// What came of it, for people and programs: "podNetwork".
Result bridge_result(const BridgePlan& plan, const BridgeWork& work);

/// Takes away what the others laid down on this node: service, CNI configuration, routes,
/// tunnel, masquerading, the firewall's rules. The bridge kcluster0 and the pods on it stay.
void remove_bridge(Files& files, System& system, const Tell& tell);

bool has_bridge_interface(const Facts& facts);
/// Whether anything of the built-in network is on this node.
bool has_bridge_parts(const Files& files, const Facts& facts);

/// Tells the cluster that no node is to join the built-in network any more.
void mark_bridge_as_leaving(Client& admin);
/// Removes all that share_bridge() and announce_tunnel() have stored, the ConfigMap last.
void unshare_bridge(Client& admin);

/// What remove_bridge() leaves on such a machine, with the command to take it away.
Result left_of_bridge(const Facts& facts);

}  // namespace kcluster
