#include "phases/join/plan/fleet.h"

#include <algorithm>

#include "phases/network/plan/fleet.h"

namespace kcluster {
namespace {

Newcomers newcomers_of(const MachinesFile& file, const Survey& survey) {
  Newcomers newcomers;
  // Without a pod network no node becomes ready.
  const bool has_network = file.has_pod_network() && (!file.holds_workloads || file.has_bridge());
  for (const auto& machine : survey.machines) {
    if (!machine.facts || machine.is_member()) continue;
    if (has_network) newcomers.awaited.push_back(machine.spec.name);
    newcomers.get_dns = !file.holds_workloads;
  }
  newcomers.need_leader = file.pod_network.kind == PodNetworkChoice::Kind::none;  // an add-on
  return newcomers;
}

}  // namespace

/// etcd takes one learner at a time, so the control planes share a lane.
void add_joins(const MachinesFile& file, const Survey& survey, FleetPlan& plan) {
  const auto joins = [&](const SeenMachine& each) {
    return each.facts && !each.is_member() && each.spec.name != survey.leader;
  };
  const bool has_control_plane = std::ranges::any_of(survey.machines, [&](const SeenMachine& each) {
    return joins(each) && each.spec.control_plane;
  });
  FleetStage stage{{FleetLane()}};
  for (const auto& machine : survey.machines) {
    if (!joins(machine)) continue;
    const bool is_worker = !machine.spec.control_plane;
    (is_worker ? stage.lanes.emplace_back() : stage.lanes.front())
        .push_back({.machine = machine.spec.name,
                    .summary = is_worker ? "join as a worker" : "join as a control plane",
                    .work = JoinCluster{has_control_plane},
                    .adds_node = true});
  }
  if (auto& lane = stage.lanes.front(); has_control_plane && !file.virtual_ip.empty())
    lane.push_back({lane.back().machine, "share the virtual IP among the control planes",
                    SyncVirtualIps{survey.control_planes()}});
  plan.add(stage);
  plan.newcomers = newcomers_of(file, survey);
}

}  // namespace kcluster
