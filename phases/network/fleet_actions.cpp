#include "kubernetes/api_balancer.h"
#include "machines/executor/action_run.h"
#include "machines/executor/queues.h"
#include "phases/network/bridge.h"
#include "phases/network/plan/fleet.h"
#include "phases/network/pod_network.h"
#include "plan/cluster.h"

namespace kcluster {

void ApplyPodNetwork::run(ActionRun& run) const {
  auto api = run.members.api();
  auto config = run.file.config;
  config.init.node.name = run.survey.leader;
  Ports quiet = run.members.here;
  quiet.tell = {};
  const auto http = run.remote().api();
  pod_network(plan_pod_network(config, run.survey.network, ""), api, quiet, logs_through(*http));
  api.create_or_update(network_receipt(run.survey.network));
}

void ReplaceBridgeTimer::run(ActionRun& run) const {
  auto api = run.members.api();
  let_nodes_watch_nodes(api);
  run.step(node_command::install_pod_network());
}

void ShareTunnel::run(ActionRun& run) const {
  auto api = run.members.api();
  share_vxlan_port(run.file.pod_network.vxlan_port, api);
}

/// The service may still run a release that knows no tunnel.
void StartTunnel::run(ActionRun& run) const {
  run.step(node_command::install_pod_network());
  run.remote().step_of_program("restart its service",
                               {"systemctl", "restart", "kcluster-pod-network.service"});
}

/// Twice, because a new control plane waits until the others know it.
void SyncVirtualIps::run(ActionRun& run) const {
  auto& fleet = run.members.fleet;
  const Remote::Words sync{"systemctl", "start", "kcluster-virtual-ip-sync.service"};
  const auto control_planes = run.survey.control_planes();
  for (int round = 0; round < 2; ++round) {
    Queues all;
    for (const auto& name : control_planes)
      all.add({name}, [&] { fleet.attempt_on(name, [&] { fleet.at(name).run_program(sync); }); });
    all.await_all();
  }
}

void SyncApiBalancer::run(ActionRun& run) const {
  run.remote().run_program({"systemctl", "start", api_balancer::sync_unit});
}

}  // namespace kcluster
