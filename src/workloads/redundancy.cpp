#include "workloads/redundancy.h"

#include <algorithm>
#include <set>

#include "base/error.h"
#include "kube/eviction.h"
#include "workloads/dns_probes.h"
#include "workloads/placement.h"
#include "workloads/replicas.h"

namespace kcluster {

std::map<std::string, std::vector<WorkloadId>> confined_workloads(
    const std::vector<PodSummary>& pods) {
  std::map<WorkloadId, std::set<std::string>> nodes;
  for (const auto& pod : pods)
    if (pod.ready && pod.is_evicted_by_drain() && pod.workload.kind != "Job")
      nodes[pod.workload].insert(pod.node);
  std::map<std::string, std::vector<WorkloadId>> confined;
  for (const auto& [workload, names] : nodes)
    if (names.size() == 1) confined[*names.begin()].push_back(workload);
  return confined;
}

std::vector<PodSummary> dns_pods(const Client& api) {
  std::vector<PodSummary> pods;
  for (const auto& item :
       api.list("/api/v1/namespaces/kube-system/pods?labelSelector=k8s-app%3Dkube-dns"))
    if (PodSummary pod(item); pod.workload == kCoreDns && !pod.terminating && !pod.finished)
      pods.push_back(std::move(pod));
  return pods;
}

bool is_crowded(const std::vector<PodSummary>& pods) {
  return pods.size() > 1 && std::ranges::all_of(pods, [&](const PodSummary& pod) {
           return !pod.node.empty() && pod.node == pods.front().node;
         });
}

std::optional<PodSummary> crowded_dns_pod(const Client& api) {
  const auto pods = dns_pods(api);
  if (!is_crowded(pods)) return std::nullopt;
  const auto& spare = *std::ranges::min_element(pods, {}, &PodSummary::ready);
  bool has_place = false;
  api.for_each("/api/v1/nodes", [&](const Json& node) {
    has_place |= node["metadata"]["name"] != spare.node && may_run_on(spare, node);
  });
  return has_place ? std::optional(spare) : std::nullopt;
}

void spread_dns(Client& api, const Clock& clock) {
  const auto pod = crowded_dns_pod(api);
  if (!pod) return;
  const auto ready = std::ranges::count(dns_pods(api), true, &PodSummary::ready);
  const Json named{{"metadata", {{"namespace", kCoreDns.space}, {"name", pod->name}}}};
  if (const auto refused = evict(named, api)) throw Error(*refused);
  DnsProbes probes(api, clock);
  clock.await("CoreDNS to start on a second node", std::chrono::minutes(1), [&] {
    probes.hasten();
    return missing_replica({{kCoreDns, static_cast<std::size_t>(ready)}}, pod->node,
                           NodeState::closed, api);
  });
  probes.end();
}

}  // namespace kcluster
