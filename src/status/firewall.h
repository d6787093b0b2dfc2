#pragma once
#include <optional>
#include <string>
#include <vector>

#include "status/pod_network.h"

/// The state of the built-in network's firewall (kubernetes/firewall.h).
namespace kcluster {

/// The name of the findings that say where it is down.
inline constexpr const char* kFirewallDown = "firewall";

/// By the ConfigMap of the built-in network, which may be null.
bool is_firewall_on(const Json& network_map);

bool is_firewall_pod(const Json& pod);
std::vector<Json> firewall_pods(const Client& api);

/// As network_pod_finding(), with what that means for the node's pods.
std::optional<Finding> firewall_pod_finding(const Json& pod, const Client& api, const LogTail& logs,
                                            Time now);

/// For a cluster in which it is on. `daemon_set` is null if that is gone. kube-proxy's count of
/// nodes saves reading Nodes and pods while all is well.
std::vector<Finding> firewall_findings(const Json& network_map, const Json& daemon_set,
                                       const Json& kube_proxy, const Client& api,
                                       const LogTail& logs, Time now);

/// A warning for the nodes of a dual-stack cluster on which it filters only one IP family.
std::optional<Finding> unfiltered_family(const Json& network_map, const Client& api);

}  // namespace kcluster
