#pragma once
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "host/clock.h"
#include "kube/client.h"
#include "workloads/pods.h"

/// Whether kube-proxy is up to date and works. Its pods have no readiness probe, so they count as
/// ready from their start, long before they have reached the API server or written a rule.
namespace kcluster {

/// kube-proxy's pods on the nodes that are not down. All is empty for a cluster without kube-proxy.
struct ProxyPods {
  std::vector<PodSummary> outdated;
  std::set<std::string> ready;    ///< the nodes whose pod is ready, outdated or not
  std::set<std::string> current;  ///< those whose pod is also up to date
  std::string trouble = {};       ///< about a pod that is not ready; "": all are
  bool has_down_node = false;

  /// The pod of a node that is down uses up maxUnavailable, so Kubernetes replaces no other.
  bool is_stuck() const { return has_down_node && !outdated.empty(); }
};
ProxyPods observe_kube_proxy(const Client& api);

/// Waits until every node that is not down has a ready pod of the current template. If the rollout
/// is stuck, it deletes the old pods, one at a time. Throws Error at the limit.
void roll_out_kube_proxy(Client& api, const Clock& clock, Millis limit);

/// Where a node reaches the metrics of its own kube-proxy.
std::string kube_proxy_metrics_url(const Client& api);
/// Whether those metrics show that it has written its rules since its start.
bool has_written_rules(std::string_view metrics);

/// For those who can only ask the API. Just before it writes its first rules, kube-proxy reports an
/// event. Returns a node whose pod has started since then without one. Events may get lost.
std::optional<std::string> unannounced_kube_proxy(const std::string& since, const Client& api);
/// Waits for those events. The lack of one proves nothing, so it gives up quietly after 90 s.
void await_kube_proxy_start(const std::string& since, const Client& api, const Clock& clock);

}  // namespace kcluster
