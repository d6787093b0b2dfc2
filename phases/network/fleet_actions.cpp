#include "kubernetes/api_balancer.h"
#include "kubernetes/virtual_ip.h"

#include <algorithm>
#include "base/json_in.h"
#include "base/text.h"
#include "config/syntax.h"
#include "machines/executor/action_run.h"
#include "machines/executor/queues.h"
#include "node/endpoint/api_balancer.h"
#include "phases/network/bridge.h"
#include "phases/network/firewall.h"
#include "phases/network/plan/fleet.h"
#include "phases/network/pod_network.h"
#include "plan/cluster.h"
#include "plan/machines/firewall.h"
#include "report/columns.h"
#include "status/virtual_ip.h"

namespace kcluster {
namespace {

SharedTunnel chosen_tunnel(const MachinesFile& file) {
  return {file.pod_network.vxlan_port, file.pod_network.tunnel_offload};
}

}  // namespace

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

/// The receipt is written once the network's workloads are ready.
NotYet ApplyPodNetwork::missing(ActionRun& run) const {
  const auto api = run.members.api();
  const auto receipt = network_receipt(run.survey.network);
  return unless(
      value_in(api.get(api.path_of(receipt)).value_or(Json()), "/data") == receipt.at("data"),
      "the cluster does not have the pod network as ready");
}

void ReplaceBridgeTimer::run(ActionRun& run) const {
  auto api = run.members.api();
  let_nodes_watch_nodes(api);
  run.step(node_command::install_pod_network());
}

NotYet ReplaceBridgeTimer::missing(ActionRun& run) const {
  return unless(!run.remote().facts().bridge_timer, "it still has the timer");
}

void ShareBuiltinNetwork::run(ActionRun& run) const {
  auto api = run.members.api();
  const bool has_firewall = wants_firewall(run.file, run.survey);
  share_bridge(run.file.config.cluster.networking.pod_subnet.text(), api, chosen_tunnel(run.file),
               has_firewall);
  if (has_firewall) SwitchFirewall{true}.run(run);
}

NotYet ShareBuiltinNetwork::missing(ActionRun& run) const {
  return unless(bridge_wanted(run.members.api()), "the cluster does not have that network");
}

NotYet JoinBuiltinNetwork::missing(ActionRun& run) const {
  return unless(!run.remote().facts().cni_file.empty(), "it has no CNI configuration");
}

void ShareTunnel::run(ActionRun& run) const {
  auto api = run.members.api();
  share_tunnel(chosen_tunnel(run.file), api);
}

NotYet ShareTunnel::missing(ActionRun& run) const {
  const auto shared = shared_tunnel(run.members.api());
  return unless(shared == shared.after(chosen_tunnel(run.file)),
                "the cluster does not have the tunnel's settings");
}

void restart_pod_network_service(ActionRun& run) {
  run.step(node_command::install_pod_network());
  run.remote().step_of_program("restart its service",
                               {"systemctl", "restart", "kcluster-pod-network.service"});
}

/// The service may still run a release that knows no tunnel.
void StartTunnel::run(ActionRun& run) const { restart_pod_network_service(run); }

NotYet StartTunnel::missing(ActionRun& run) const {
  return unless(shared_tunnel(run.members.api()).is_followed_by(bridge_node(run.node()).tunnel),
                "its pod network's service has not announced the tunnel");
}

/// Twice, because a new control plane waits until the others know it.
void SyncVirtualIps::run(ActionRun& run) const {
  auto& fleet = run.members.fleet;
  const Remote::Words sync{"systemctl", "start", virtual_ip_units::sync_service};
  for (int round = 0; round < 2; ++round) {
    Queues all;
    for (const auto& name : control_planes)
      all.add({name}, [&] { fleet.attempt_on(name, [&] { fleet.at(name).run_program(sync); }); });
    all.await_all();
  }
}

NotYet SyncVirtualIps::missing(ActionRun& run) const {
  auto names = control_planes;
  std::erase_if(names, [&](const auto& name) { return run.members.fleet.failure(name); });
  for (const auto& name : names) {
    const auto state = parse_json(run.members.fleet.at(name).read(virtual_ip_state_path()));
    for (const auto& peer : names)
      if (peer != name &&
          !value_in(state, "/peers")
               .contains(parse_ip(run.survey.machine(peer).spec.address).value().text()))
        return "the keepalived of " + name + " does not know " + peer;
  }
  return std::nullopt;
}

/// Only a control plane takes removed ones out of the cluster's list.
void SyncApiBalancer::run(ActionRun& run) const {
  const Remote::Words sync{"systemctl", "start", api_balancer::sync_unit};
  if (run.action.machine != run.survey.leader) run.members.control_plane().run_program(sync);
  run.remote().run_program(sync);
}

NotYet SyncApiBalancer::missing(ActionRun& run) const {
  const auto own = run.remote().facts().balanced_servers;
  const auto shared = shared_api_servers(run.members.api());
  return unless(own == shared, "its API balancer has " + or_dash(join(own, ", ")) + " instead of " +
                                   join(shared, ", "));
}

NotYet PointApiBalancer::missing(ActionRun& run) const {
  const auto own = run.remote().facts().balanced_servers;
  return unless(std::ranges::find_first_of(own, servers) != own.end(),
                "its API balancer knows none of the control planes");
}

}  // namespace kcluster
