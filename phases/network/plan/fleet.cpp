#include "phases/network/plan/fleet.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"
#include "kubernetes/pod_networks.h"
#include "plan/machines/differences.h"
#include "plan/machines/firewall.h"

namespace kcluster {
namespace {

/// A node learns of new control planes from the old ones, unless it was away while all were
/// replaced.
bool has_lost_servers(const SeenMachine& machine, const std::vector<std::string>& running) {
  const auto& known = machine.facts->balanced_servers;
  return machine.is_member() && !known.empty() && !running.empty() &&
         std::ranges::find_first_of(known, running) == known.end();
}

}  // namespace

/// The file's own choice does not know yet whether a name is that of a file.
std::string installation_summary(const MachinesFile& file, const PodNetwork& network) {
  if (network.release)
    return fmt::format("install {} {}", network.release->title, network.release->version);
  const auto& choice = network.choice.sources.empty() ? file.pod_network : network.choice;
  return "apply " + join(choice.names(), ", ");
}

void add_builtin_network(const MachinesFile& file, const Survey& survey, FleetPlan& plan) {
  if (!survey.exists || !file.has_bridge()) return;
  if (survey.needs_builtin_network)
    plan.add({.lanes = {{{survey.leader,
                          "give the cluster the pod network " + file.pod_network.names().front() +
                              note_of_missing_firewall(file, survey),
                          ShareBuiltinNetwork()}}},
              .essential = true});
  plan.add_for_each({}, survey, [&](const SeenMachine& machine) -> FleetLane {
    if (!machine.is_member() || machine.facts->has_bridge_parts || !machine.facts->cni_file.empty())
      return {};
    return {{machine.spec.name, "join the built-in pod network",
             JoinBuiltinNetwork{{node_command::install_pod_network()}}}};
  });
}

void add_balancer_repairs(const MachinesFile& file, const Survey& survey, FleetPlan& plan) {
  const auto servers = running_api_servers(file, survey);
  plan.add_for_each({}, survey, [&](const SeenMachine& machine) -> FleetLane {
    if (!has_lost_servers(machine, servers)) return {};
    return {{machine.spec.name, "point the API balancer at the control planes",
             PointApiBalancer{{node_command::install_api_balancer(servers)}, servers}}};
  });
}

void add_tunnel(const MachinesFile& file, const Survey& survey, FleetPlan& plan) {
  const auto port = file.pod_network.vxlan_port;
  if (!survey.exists || port == 0 || survey.needs_builtin_network) return;
  if (survey.vxlan_port != port)
    plan.add(step_alone(
        {survey.leader, "change the pod network to " + builtin_network_name(port), ShareTunnel()}));
  else if (survey.tunnel_offload_due)
    plan.add(step_alone({survey.leader,
                         fmt::format("turn the tunnel's checksum offload {}",
                                     file.pod_network.tunnel_offload == true ? "on" : "off"),
                         ShareTunnel()}));
  plan.add_for_each({.essential = true}, survey, [&](const SeenMachine& machine) -> FleetLane {
    if (!machine.is_member() || !survey.without_tunnel.contains(machine.spec.name)) return {};
    return {{machine.spec.name, "set up the pod network's tunnel", StartTunnel(),
             "kcluster-pod-network"}};
  });
}

void add_network_move(const Survey& survey, FleetPlan& plan) {
  const auto& network = survey.network;
  if (!survey.network_due || network.moves_from.empty()) return;
  plan.add(step_alone({survey.leader,
                       fmt::format("move {} from {} to {}", network.release->title,
                                   network.moves_from, network.release->version),
                       ApplyPodNetwork(), "the pod network's pods"}));
}

FleetLane plan_pod_network_on(const SeenMachine& machine, const MachinesFile& file,
                              const Survey& survey) {
  const auto& name = machine.spec.name;
  FleetLane lane;
  if (name == survey.leader && survey.network_due && survey.network.moves_from.empty() &&
      !survey.moves_to_calico)
    lane.push_back({name, installation_summary(file, survey.network), ApplyPodNetwork()});
  if (machine.is_member() && machine.facts->bridge_timer && !survey.moves_to_calico)
    lane.push_back({name, "replace the bridge network's timer", ReplaceBridgeTimer()});
  return lane;
}

void add_balancer_updates(const MachinesFile& file, const Survey& survey, FleetPlan& plan) {
  if (!file.has_api_balancer() || plan.stages.empty()) return;
  std::vector<std::string> servers;
  for (const auto& machine : file.machines)
    if (machine.control_plane) servers.push_back(api_server_of(file, machine));
  const auto running = running_api_servers(file, survey);
  plan.add_for_each({.after_all = true}, survey, [&](const SeenMachine& machine) -> FleetLane {
    const auto& after_repairs =
        has_lost_servers(machine, running) ? running : machine.facts->balanced_servers;
    if (std::ranges::is_permutation(after_repairs, servers)) return {};
    return {{machine.spec.name, "update the API balancer's servers", SyncApiBalancer()}};
  });
}

}  // namespace kcluster
