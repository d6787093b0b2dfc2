#include "base/json_in.h"

#include <algorithm>
#include "host/await.h"
#include "kube/rollout.h"
#include "machines/executor/action_run.h"
#include "phases/apply/plan/network_move.h"
#include "phases/network/bridge.h"
#include "phases/network/firewall.h"
#include "phases/network/named_network.h"
#include "phases/restore/webhooks.h"
#include "plan/machines/few_names.h"
#include "status/firewall.h"
#include "status/pod_network.h"

namespace kcluster {
namespace {

constexpr Millis kCalicoStart = std::chrono::minutes(5), kPodsStart = std::chrono::minutes(2);

Json calico_daemon_set(const Client& api) {
  const auto running = running_network(api);
  if (!running) return {};
  return api.get("/apis/apps/v1/namespaces/" + running->space + "/daemonsets/calico-node")
      .value_or(Json());
}

}  // namespace

/// A webhook whose pods are stopped would refuse Calico's own pods. The firewall's rules hold
/// until each node leaves the network; a pod of it that still ran would write them again.
void BeginNetworkMove::run(ActionRun& run) const {
  auto api = run.members.api();
  mark_bridge_as_leaving(api);
  uninstall_firewall(api);
  if (!run.survey.webhooks_in_the_way.empty())
    suspend_webhooks(SuspendedFor::cluster_requests, api, {});
}

NotYet BeginNetworkMove::missing(ActionRun& run) const {
  const auto api = run.members.api();
  if (!firewall_pods(api).empty()) return "the firewall's pods still run";
  return unless(!bridge_wanted(api), "nodes would still join the built-in network");
}

NotYet LeaveBuiltinNetwork::missing(ActionRun& run) const {
  return unless(!run.remote().facts().has_bridge_parts, "it still has the built-in network");
}

void RestartCalico::run(ActionRun& run) const {
  auto api = run.members.api();
  const auto set = calico_daemon_set(api);
  for (const auto& pod : pods_matching(value_in(set, "/spec/selector/matchLabels"), set, api)) {
    run.before.push_back(string_in(pod, "/metadata/uid"));
    api.remove("/api/v1/namespaces/" + string_in(pod, "/metadata/namespace") + "/pods/" +
               string_in(pod, "/metadata/name"));
  }
}

NotYet RestartCalico::missing(ActionRun& run) const {
  const auto api = run.members.api();
  const auto set = calico_daemon_set(api);
  for (const auto& pod : pods_matching(value_in(set, "/spec/selector/matchLabels"), set, api))
    if (std::ranges::count(run.before, value_in(pod, "/metadata/uid")) > 0 &&
        value_in(pod, "/metadata/deletionTimestamp").is_null())
      return string_in(pod, "/metadata/name") + " still runs";
  return std::nullopt;
}

/// A pod that cannot start for a reason of its own keeps its old address in its status.
void FinishNetworkMove::run(ActionRun& run) const {
  auto api = run.members.api();
  const auto& clock = run.members.here.clock;
  clock.await("Calico to run on every node", kCalicoStart, [&]() -> NotYet {
    const auto set = calico_daemon_set(api);
    return set.is_null() ? "its operator has not created calico-node yet"
                         : unfinished_rollout(set, api);
  });
  const auto left = try_await(clock, "the pods to start again", kPodsStart, [&] {
    const auto pods = pods_on_earlier_network(calico_daemon_set(api), api);
    return unless(pods.empty(), few_names(pods));
  });
  if (left) run.warn("these pods have not started on Calico yet: " + *left);
  unshare_bridge(api);
}

NotYet FinishNetworkMove::missing(ActionRun& run) const {
  return unless(!has_builtin_network(run.members.api()),
                "the cluster still has the built-in network's ConfigMap");
}

}  // namespace kcluster
