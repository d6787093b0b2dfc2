#include "workloads/replicas.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/json_in.h"
#include "base/text.h"
#include "kube/eviction.h"
#include "kube/rollout.h"
#include "kubernetes/maintenance.h"

namespace kcluster {
namespace {

/// A workload as it is now.
struct LiveWorkload {
  /// Of a DaemonSet, only the pods on that node.
  LiveWorkload(const WorkloadId& id, const std::string& node, const Client& api)
      : controller(id.path().empty() ? Json() : api.get(id.path()).value_or(Json())) {
    std::vector<std::string> terms;
    for (const auto& [key, value] : value_in(controller, "/spec/selector/matchLabels").items())
      terms.push_back(key + "=" + string_in(value, ""));
    auto path = "/api/v1/namespaces/" + percent_encoded(id.space, "-") + "/pods";
    if (id.kind == "DaemonSet")
      path += "?fieldSelector=spec.nodeName%3D" + node;
    else if (!terms.empty())
      path += "?labelSelector=" + percent_encoded(join(terms, ","));
    api.for_each(path, [&](const Json& item) {
      if (PodSummary pod(item); pod.workload == id && !pod.finished) pods.push_back(std::move(pod));
    });
  }

  std::size_t count(bool PodSummary::*state) const {
    return static_cast<std::size_t>(std::ranges::count(pods, true, state));
  }

  /// Without a controller that says so, as many as there are.
  std::size_t desired() const {
    if (const auto& replicas = value_in(controller, "/spec/replicas"); replicas.is_number())
      return replicas.get<std::size_t>();
    const bool lacks_pod = value_in(controller, "/status/currentNumberScheduled") <
                           value_in(controller, "/status/desiredNumberScheduled");
    return pods.empty() && lacks_pod ? 1 : pods.size();
  }

  /// As many as it had, less those that cannot be placed.
  std::size_t reachable(std::size_t before) const {
    return std::min(before, desired() - std::min(desired(), count(&PodSummary::unschedulable)));
  }

  /// "; pod NAME: WHY", or why there is no such pod; may be "".
  std::string explanation(const Client& api) const {
    for (const auto& pod : pods)
      if (!pod.ready && !pod.terminating)
        return "; pod " + pod.name + (pod.trouble.empty() ? " is not ready" : ": " + pod.trouble);
    const auto refused = controller.is_null() ? "" : why_no_pod_is_created(controller, api);
    return refused.empty() ? "" : "; " + refused;
  }

  Json controller;
  std::vector<PodSummary> pods;
};

}  // namespace

std::vector<Json> pods_on(const std::string& node, const Client& api) {
  return api.list("/api/v1/pods?fieldSelector=spec.nodeName%3D" + node);
}

ReadyCounts count_ready(const std::string& node, const Client& api) {
  ReadyCounts counts;
  for (const auto& item : pods_on(node, api)) {
    const PodSummary pod(item);
    if (!pod.ready || pod.mirror || !pod.workload.keeps_replicas() || counts.contains(pod.workload))
      continue;
    counts[pod.workload] = pod.workload.kind == "DaemonSet"
                               ? 1
                               : LiveWorkload(pod.workload, node, api).count(&PodSummary::ready);
  }
  return counts;
}

ReadyCounts noted_counts(const Json& node) {
  const auto& annotations = value_in(node, "/metadata/annotations");
  if (!annotations.contains(kReadyBefore)) return {};
  const auto noted = parse_json(string_in(annotations.at(kReadyBefore), ""));
  ReadyCounts counts;
  for (const auto& [key, ready] : noted.items())
    if (const auto parts = split(key, '/'); parts.size() == 3 && ready.is_number_unsigned())
      counts[{parts[1], parts[2], parts[0]}] = ready.get<std::size_t>();
  return counts;
}

void note_counts(const ReadyCounts& counts, Json& node) {
  Json noted;
  for (const auto& [id, ready] : counts) noted[id.kind + "/" + id.space + "/" + id.name] = ready;
  if (!counts.empty())
    node["metadata"]["annotations"][kReadyBefore] = noted.dump();
  else if (value_in(node, "/metadata/annotations").contains(kReadyBefore))
    node["metadata"]["annotations"].erase(kReadyBefore);
}

void merge_counts(const ReadyCounts& more, ReadyCounts& counts) {
  for (const auto& [id, ready] : more) counts[id] = std::max(counts[id], ready);
}

std::optional<std::string> missing_replica(const ReadyCounts& before, const std::string& node,
                                           NodeState state, const Client& api) {
  const auto is_cordoned = [&] {
    return value_in(api.get("/api/v1/nodes/" + node).value_or(Json()), "/spec/unschedulable") ==
           true;
  };
  for (const auto& [id, count] : before) {
    if (state == NodeState::closed && id.kind == "DaemonSet") continue;
    const LiveWorkload live(id, node, api);
    const auto ready = live.count(&PodSummary::ready);
    const auto wanted = std::min(count, live.desired());
    if (ready >= wanted) continue;
    if (ready >= live.reachable(count) && (state == NodeState::closed || is_cordoned())) continue;
    return (id.kind == "DaemonSet"
                ? fmt::format("{} has no ready pod on {}", id.title(), node)
                : fmt::format("{} has {} of {} replicas ready", id.title(), ready, wanted)) +
           live.explanation(api);
  }
  return std::nullopt;
}

void ReplicaGuard::expect(const ReadyCounts& counts) {
  const std::lock_guard held(turn_);
  merge_counts(counts, expected_);
}

std::optional<ReplicaGuard::Refused> ReplicaGuard::evict(const Json& pod, Client& api, Time now) {
  const auto ask_server = [&] {
    const auto why = kcluster::evict(pod, api);
    return why ? std::optional(Refused{*why}) : std::nullopt;
  };
  const PodSummary own(pod);
  if (!own.ready || !own.workload.keeps_replicas()) return ask_server();
  const std::lock_guard held(turn_);  // until the eviction shows in the next drain's list
  const LiveWorkload live(own.workload, own.node, api);
  const bool another_is_coming =
      live.reachable(expected_[own.workload]) > 1 ||
      std::ranges::any_of(live.pods, [&](const PodSummary& each) { return each.is_starting(now); });
  if (live.count(&PodSummary::ready) > 1 || !another_is_coming) return ask_server();
  return Refused{"it is the last ready replica of " + own.workload.title() + live.explanation(api),
                 true};
}

}  // namespace kcluster
