#include "workloads/kube_proxy.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

#include "base/error.h"
#include "base/host_port.h"
#include "base/json_in.h"
#include "base/text.h"
#include "host/await.h"
#include "kube/rollout.h"
#include "kube/stored_yaml.h"
#include "kubernetes/readiness.h"
#include "workloads/redundancy.h"

namespace kcluster {
namespace {

constexpr Seconds kBetweenListings{30};
constexpr const char* kRevisionHash = "/metadata/labels/controller-revision-hash";

/// "": any pod will do, because the user replaces them, or no revision is known.
std::string current_revision(const Json& daemons, const Client& api) {
  if (string_in(daemons, "/spec/updateStrategy/type") == "OnDelete") return {};
  auto revisions = api.list(
      "/apis/apps/v1/namespaces/kube-system/"
      "controllerrevisions?labelSelector=k8s-app%3Dkube-proxy");
  std::erase_if(revisions, [&](const Json& each) {
    return value_in(each, "/metadata/ownerReferences/0/uid") != value_in(daemons, "/metadata/uid");
  });
  const auto newest = std::ranges::max_element(
      revisions, {}, [](const Json& each) { return each.value("revision", 0LL); });
  return newest == revisions.end() ? "" : string_in(*newest, kRevisionHash);
}

/// The controller also keeps a pod that has the template's generation, whatever its revision is.
/// That matters around v1.34, whose controller records an unchanged template as a new revision.
bool is_up_to_date(const Json& pod, const Json& daemons, const std::string& revision) {
  const auto generation =
      string_in(daemons, "/metadata/annotations/deprecated.daemonset.template.generation");
  return revision.empty() || string_in(pod, kRevisionHash) == revision ||
         (!generation.empty() &&
          string_in(pod, "/metadata/labels/pod-template-generation") == generation);
}

std::vector<Json> proxy_pods(const Json& daemons, const Client& api) {
  return pods_matching(value_in(daemons, "/spec/selector/matchLabels"), daemons, api);
}

/// Listing all Nodes and pods at every poll would load a large cluster's API server. The
/// DaemonSet's own counts stand in for most of those looks. nullopt: it is small, or has finished.
std::optional<std::string> large_rollout_progress(const Client& api) {
  constexpr int kFewNodes = 50;
  const auto daemons = api.get(kKubeProxy.path()).value_or(Json());
  const auto& desired = value_in(daemons, "/status/desiredNumberScheduled");
  const auto& updated = value_in(daemons, "/status/updatedNumberScheduled");
  if (desired <= kFewNodes || !updated.is_number() || updated >= desired) return std::nullopt;
  return fmt::format("{} of {} pods are new", updated.dump(), desired.dump());
}

}  // namespace

ProxyPods observe_kube_proxy(const Client& api) {
  ProxyPods seen;
  const auto daemons = api.get(kKubeProxy.path());
  if (!daemons) return seen;
  std::set<std::string> down;
  api.for_each("/api/v1/nodes", [&](const Json& node) {
    if (readiness(node).unknown) down.insert(string_in(node, "/metadata/name"));
  });
  const auto revision = current_revision(*daemons, api);
  for (const auto& item : proxy_pods(*daemons, api)) {
    const PodSummary pod(item);
    seen.has_down_node |= down.contains(pod.node);
    if (down.contains(pod.node) || pod.workload != kKubeProxy || pod.finished) continue;
    const bool is_current = is_up_to_date(item, *daemons, revision);
    if (!is_current) seen.outdated.push_back(pod);
    if (pod.ready) seen.ready.insert(pod.node);
    if (pod.ready && is_current) seen.current.insert(pod.node);
    if (!pod.ready)
      seen.trouble = fmt::format("pod {} on {} is not ready{}", pod.name, pod.node,
                                 pod.trouble.empty() ? "" : ": " + pod.trouble);
  }
  const auto count = [&](const char* pointer) { return value_in(*daemons, pointer); };
  if (count("/status/observedGeneration") < count("/metadata/generation"))
    seen.trouble = "its controller has not seen the change yet";
  return seen;
}

void roll_out_kube_proxy(Client& api, const Clock& clock, Millis limit) {
  std::set<std::string> due;  // for a moment, a node has neither its old nor its new pod
  Time next_listing;
  clock.await("kube-proxy to roll out", limit, [&]() -> std::optional<std::string> {
    if (clock.now() < next_listing)
      if (auto progress = large_rollout_progress(api)) return progress;
    const auto seen = observe_kube_proxy(api);
    // With a node that is down, the rollout only moves when a listing has found the next pod.
    if (!seen.has_down_node) next_listing = clock.now() + kBetweenListings;
    const auto is_outdated = [&](const std::string& node) {
      return std::ranges::count(seen.outdated, node, &PodSummary::node) > 0;
    };
    for (const auto& pod : seen.outdated) due.insert(pod.node);
    if (!seen.trouble.empty())
      throw Silence(seen.trouble,
                    "see: kubectl -n kube-system describe pods -l k8s-app=kube-proxy");
    for (const auto& name : due) {
      if (seen.current.contains(name) || is_outdated(name)) continue;
      if (const auto node = api.get("/api/v1/nodes/" + name); node && !readiness(*node).unknown)
        return name + " has no new pod yet";
    }
    if (seen.outdated.empty()) return std::nullopt;
    if (seen.is_stuck())
      api.remove("/api/v1/namespaces/kube-system/pods/" + seen.outdated.front().name);
    return seen.outdated.front().node + " still runs its old pod";
  });
}

std::string kube_proxy_metrics_url(const Client& api) {
  const auto config = stored_yaml("kube-proxy", "config.conf", api);
  auto address = split_host_port(string_in(config.value_or(Json()), "/metricsBindAddress"));
  if (address.port.empty()) address.port = "10249";
  if (address.host.empty() || address.host == "0.0.0.0" || address.host == "::")
    address.host = "127.0.0.1";
  return "http://" + address.text();
}

bool has_written_rules(std::string_view metrics) {
  return std::ranges::any_of(split(metrics, '\n'), [](const std::string& line) {
    return line.starts_with("kubeproxy_sync_proxy_rules_last_timestamp_seconds") &&
           std::strtod(line.substr(line.rfind(' ') + 1).c_str(), nullptr) > 0;
  });
}

std::optional<std::string> unannounced_kube_proxy(const std::string& since, const Client& api) {
  const auto events = api.list("/api/v1/namespaces/default/events?fieldSelector=reason%3DStarting");
  for (const auto& pod : proxy_pods(api.get(kKubeProxy.path()).value_or(Json()), api)) {
    const auto node = string_in(pod, "/spec/nodeName");
    const auto started = string_in(pod, "/status/startTime");
    // The node's own clock has set both times. An event's has a fraction of a second before its Z.
    const auto announces_it = [&](const Json& event) {
      return string_in(event, "/reportingComponent") == "kube-proxy" &&
             string_in(event, "/involvedObject/name") == node &&
             string_in(event, "/eventTime") >= started.substr(0, started.find('Z'));
    };
    if (started >= since && readiness(pod).ready && std::ranges::none_of(events, announces_it))
      return node;
  }
  return std::nullopt;
}

void await_kube_proxy_start(const std::string& since, const Client& api, const Clock& clock) {
  constexpr Seconds kLimit{90}, kFirstRules{3};
  bool is_late = false;
  try_await(clock, "kube-proxy to start", kLimit, [&]() -> std::optional<std::string> {
    const auto node = unannounced_kube_proxy(since, api);
    if (!node) return std::nullopt;
    is_late = true;
    return "it has not reached the API server from " + *node;
  });
  if (is_late) pause(clock, kFirstRules);
}

}  // namespace kcluster
