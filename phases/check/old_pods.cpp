#include "phases/check/old_pods.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/parallel.h"
#include "base/shell.h"
#include "base/text.h"
#include "plan/machines/few_names.h"
#include "status/cluster_faults.h"
#include "workloads/pods.h"

namespace kcluster {
namespace {

using Pods = std::vector<PodSummary>;

/// By node, the oldest first. A NetworkPolicy may drop the probe, which would only cost time.
std::map<std::string, Pods> ready_pods(const Client& api) {
  std::set<std::string> isolated;
  for (const auto& policy : api.list("/apis/networking.k8s.io/v1/networkpolicies"))
    isolated.insert(string_in(policy, "/metadata/namespace"));
  std::map<std::string, Pods> by_node;
  api.for_each("/api/v1/pods?fieldSelector=status.phase%3DRunning", [&](const Json& object) {
    PodSummary pod(object);
    if (has_own_address(object) && pod.ready && !isolated.contains(pod.workload.space) &&
        !pod.labels.contains("kcluster.dev/check"))
      by_node[pod.node].push_back(std::move(pod));
  });
  for (auto& [node, pods] : by_node) std::ranges::sort(pods, {}, &PodSummary::created);
  return by_node;
}

/// A pod with a network refuses the connection to the port "discard", so no program sees it.
Pods unreachable(const Pods& pods, const Http& proxy) {
  constexpr std::size_t kAtOnce = 32;
  std::vector<std::string> answers(pods.size());
  in_parallel(pods.size(), kAtOnce, [&](std::size_t at) {
    const auto path = fmt::format("/api/v1/namespaces/{}/pods/{}:9/proxy/", pods[at].workload.space,
                                  pods[at].name);
    attempt([&] { answers[at] = string_in(parse_json(proxy.get(path).body), "/message"); });
  });
  Pods found;
  for (std::size_t at = 0; at < pods.size(); ++at)
    if (answers[at].ends_with("no route to host")) found.push_back(pods[at]);
  return found;
}

Finding finding_of(const std::string& node, const Pods& pods) {
  std::vector<std::string> titles, bare, commands;
  std::map<std::string, std::vector<std::string>> by_space;
  for (const auto& pod : pods) {
    titles.push_back(pod.title());
    if (pod.workload.kind == "Pod")
      bare.push_back(pod.title());
    else
      by_space[pod.workload.space].push_back(shell_word(pod.name));
  }
  for (const auto& [space, names] : by_space)
    commands.push_back(
        fmt::format("kubectl -n {} delete pod {}", shell_word(space), join(names, " ")));
  std::vector<std::string> remedies;
  if (!commands.empty()) remedies.push_back("replace them: `" + join(commands, " && ") + "`");
  if (!bare.empty())
    remedies.push_back("no controller replaces " + few_names(bare) +
                       ", so create it again yourself");
  return {Finding::Weight::error, "old pods", node,
          fmt::format("new pods work, but {} on {} cannot be reached any more", few_names(titles),
                      node),
          join(remedies, "; ")};
}

}  // namespace

std::vector<Finding> pods_without_network(const Client& api, const Http& proxy) {
  constexpr std::size_t kOldestTried = 3;
  const auto by_node = ready_pods(api);
  Pods oldest;
  for (const auto& [node, pods] : by_node)
    std::copy_n(pods.begin(), std::min(pods.size(), kOldestTried), std::back_inserter(oldest));
  std::set<std::string> nodes;
  for (const auto& pod : unreachable(oldest, proxy)) nodes.insert(pod.node);
  std::vector<Finding> found;
  for (const auto& node : nodes)
    if (const auto lost = unreachable(by_node.at(node), proxy); !lost.empty())
      found.push_back(finding_of(node, lost));
  return found;
}

}  // namespace kcluster
