#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "kube/client.h"
#include "workloads/pods.h"

/// What depends on a single node.
namespace kcluster {

inline const WorkloadId kCoreDns{"kube-system", "coredns", "Deployment"};
inline const WorkloadId kKubeProxy{"kube-system", "kube-proxy", "DaemonSet"};

/// By node, the workloads whose ready replicas all run there. DaemonSets, Jobs and static pods are
/// left out.
std::map<std::string, std::vector<WorkloadId>> confined_workloads(
    const std::vector<PodSummary>& pods);

std::vector<PodSummary> dns_pods(const Client& api);
/// Whether there are several, and all on one node.
bool is_crowded(const std::vector<PodSummary>& pods);

/// If CoreDNS is crowded, and another node would take one: the pod to evict.
/// The scheduler puts its replacement elsewhere, as kubeadm's Deployment prefers that.
std::optional<PodSummary> crowded_dns_pod(const Client& api);

/// Evicts that pod, and waits briefly until DNS has as many ready pods as before. Throws Error if
/// the eviction is refused or the wait times out.
void spread_dns(Client& api, const Clock& clock);

}  // namespace kcluster
