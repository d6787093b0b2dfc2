#pragma once
#include <string>
#include <vector>

#include "kube/client.h"
#include "plan/preflight.h"

/// The objects of a cluster that several features read or change.
namespace kcluster {

inline constexpr const char* kProxyDaemonSet =
    "/apis/apps/v1/namespaces/kube-system/daemonsets/kube-proxy";
std::string system_config_map(const std::string& name);
NodeRole role_of(const Json& node);
/// Control planes first.
std::vector<Json> cluster_nodes(const Client& api);
/// Lets kubelets read that ConfigMap of kube-system.
void share_with_nodes(const std::string& name, Client& api);
/// Deletes this node's kube-proxy pod: a rollout may be stuck on nodes that are still cut off.
void replace_proxy_pod(const std::string& node, Client& api);

}  // namespace kcluster
