#include "base/json_in.h"
#include "host/await.h"
#include "kube/rollout.h"
#include "kubernetes/firewall.h"
#include "kubernetes/readiness.h"
#include "machines/executor/action_run.h"
#include "phases/network/bridge.h"
#include "phases/network/firewall.h"
#include "phases/network/plan/fleet.h"

namespace kcluster {

/// The setting comes first: a node only removes rules of which it has known.
void SwitchFirewall::run(ActionRun& run) const {
  auto api = run.members.api();
  const auto& networking = run.file.config.cluster.networking;
  share_firewall(on, api);
  if (on)
    install_firewall(networking.pod_subnet.text(), networking.service_subnet.text(), api);
  else
    uninstall_firewall(api);
}

NotYet SwitchFirewall::missing(ActionRun& run) const {
  const auto api = run.members.api();
  return unless(
      has_firewall(api) == on && is_firewall_missing(api) != on && !is_firewall_outdated(api),
      on ? "the cluster does not have the firewall" : "the cluster still has the firewall");
}

/// The service may still run a release that knows no firewall.
void FollowFirewall::run(ActionRun& run) const {
  if (!on)
    try_await(run.members.here.clock, "the firewall's pod to stop", Seconds(30), [&] {
      return unless(firewall_pod_on(run.action.machine, run.members.api()).is_null(), "it runs");
    });
  restart_pod_network_service(run);
}

NotYet FollowFirewall::missing(ActionRun& run) const {
  if (bridge_node(run.node()).has_firewall != on)
    return "its pod network's service has not learned of the change";
  if (!on) return unless(!run.remote().has(firewall::guard_path), "it still has the rules");
  const auto pod = firewall_pod_on(run.action.machine, run.members.api());
  if (pod.is_null()) return "it has no pod of the firewall";
  const auto trouble = pod_trouble(pod);
  return unless(readiness(pod).ready,
                "the firewall's pod is not ready" + (trouble.empty() ? "" : ": " + trouble));
}

}  // namespace kcluster
