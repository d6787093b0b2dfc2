#pragma once
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "base/finding.h"
#include "host/files.h"
#include "kube/client.h"

/// The pods that make up a pod network, in whichever namespace they run.
namespace kcluster {

/// The name of the finding for a cluster that is half way between two networks.
inline constexpr const char* kTwoNetworks = "two networks";

/// Whether a pod of that spec configures its node's CNI.
bool configures_cni(const Json& pod_spec);

/// Whether the cluster has the ConfigMap of the built-in network, also during a move to Calico.
bool has_builtin_network(const Client& api);
std::optional<Json> builtin_network_map(const Client& api);

/// Whether a DaemonSet of that name is likely to enforce NetworkPolicies beside a pod network.
/// kcluster's own firewall does not count.
bool is_name_of_policy_agent(const std::string& name);

/// As "NAMESPACE/NAME", the pods that have their address from an earlier network than that of this
/// DaemonSet.
std::vector<std::string> pods_on_earlier_network(const Json& daemon_set, const Client& api);

/// Whether it is a DaemonSet's pod that configures its node's CNI.
bool is_network_agent(const Json& pod);

/// Whether a pod that is not ready may only need more time: nothing in it has failed, and it is
/// pulling its images or has not run for long.
bool is_starting(const Json& pod, Time now);

/// The last lines that a container has logged; "" if they cannot be read.
using LogTail = std::function<std::string(const Json& pod, const Json& container_status)>;
LogTail logs_through(const Http& api);
/// For the pods of this node.
LogTail logs_in(const Files& files);

/// The gravest and the last line of a container's log, masked; "" if it has never run.
std::string last_words_of(const Json& pod, const Json& container_status, const LogTail& logs);

/// For a pod that is not ready: an error with its failing probe or its last words, or a warning
/// while it starts. The place is its node. nullopt: it is ready, or its node is to blame.
std::optional<Finding> network_pod_finding(const Json& pod, const Client& api, const LogTail& logs,
                                           Time now);

struct SeenPodNetwork {
  /// As network_pod_finding(), for its agents and for what they need, such as Calico's Typha.
  std::vector<Finding> findings = {};
  bool uses_bgp = false, has_kube_proxy = false;
  bool enforces_policies = false;  ///< something runs that is likely to
  bool claims_policies = false;    ///< something runs whose project says that it does
  bool is_flannel = false;
  bool lacks_firewall = false;  ///< it is the built-in one, and nothing enforces policies
};

/// Reads pods only of the workloads that are not fully available. Throws as Client does.
SeenPodNetwork look_at_pod_network(const Client& api, const LogTail& logs, Time now);

/// A warning if the cluster has NetworkPolicies, and its built-in network or flannel has nothing
/// that enforces them, or not in every IP family.
std::optional<Finding> unenforced_policies(const SeenPodNetwork& network, const Client& api);

/// A warning if the built-in network's tunnel is older than the setting for checksum offload, and
/// nobody has chosen yet.
std::optional<Finding> tunnel_without_offload(const Client& api);

}  // namespace kcluster
