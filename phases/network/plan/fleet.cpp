#include "phases/network/plan/fleet.h"

#include <algorithm>

#include "base/text.h"
#include "plan/machines/differences.h"

namespace kcluster {

/// A node learns of new control planes from the old ones, unless it was away while all were
/// replaced.
void add_balancer_repairs(const MachinesFile& file, const Survey& survey, FleetPlan& plan) {
  const auto servers = running_api_servers(file, survey);
  plan.add_for_each({}, survey, [&](const SeenMachine& machine) -> FleetLane {
    const auto& known = machine.facts->balanced_servers;
    if (!machine.is_member() || known.empty() || servers.empty() ||
        std::ranges::find_first_of(known, servers) != known.end())
      return {};
    return {{machine.spec.name, "point the API balancer at the control planes",
             PointApiBalancer{{node_command::install_api_balancer(servers)}, servers}}};
  });
}

void add_tunnel(const MachinesFile& file, const Survey& survey, FleetPlan& plan) {
  const auto port = file.pod_network.vxlan_port;
  if (!survey.exists || port == 0) return;
  if (survey.vxlan_port != port)
    plan.add(step_alone(
        {survey.leader, "change the pod network to " + builtin_network_name(port), ShareTunnel()}));
  plan.add_for_each({.essential = true}, survey, [&](const SeenMachine& machine) -> FleetLane {
    if (!machine.is_member() || !survey.without_tunnel.contains(machine.spec.name)) return {};
    return {{machine.spec.name, "set up the pod network's tunnel", StartTunnel(),
             "kcluster-pod-network"}};
  });
}

FleetLane plan_pod_network_on(const SeenMachine& machine, const MachinesFile& file,
                              const Survey& survey) {
  const auto& name = machine.spec.name;
  FleetLane lane;
  if (name == survey.leader && survey.network_due)
    lane.push_back({name, "apply " + join(file.pod_network.names(), ", "), ApplyPodNetwork()});
  if (machine.is_member() && machine.facts->bridge_timer)
    lane.push_back({name, "replace the bridge network's timer", ReplaceBridgeTimer()});
  return lane;
}

void add_balancer_updates(const MachinesFile& file, const Survey& survey, FleetPlan& plan) {
  if (!file.has_api_balancer() || plan.stages.empty()) return;
  std::vector<std::string> servers;
  for (const auto& machine : file.machines)
    if (machine.control_plane) servers.push_back(api_server_of(file, machine));
  plan.add_for_each({.after_all = true}, survey, [&](const SeenMachine& machine) -> FleetLane {
    if (std::ranges::is_permutation(machine.facts->balanced_servers, servers)) return {};
    return {{machine.spec.name, "update the API balancer's servers", SyncApiBalancer()}};
  });
}

}  // namespace kcluster
