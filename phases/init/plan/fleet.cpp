#include "phases/init/plan/fleet.h"

#include <algorithm>

#include "plan/machines/firewall.h"
#include "plan/machines/together.h"

namespace kcluster {

/// The CAs share a lane, so that no control plane starts before all are prepared: an API server
/// that waits long for etcd's quorum exits, and sits out a back-off.
void add_cluster_creation(const MachinesFile& file, const Survey& survey, FleetPlan& plan) {
  FleetLane cas, removals;
  FleetStage start;
  const auto init = [&](const std::string& name, const std::string& summary) {
    start.lanes.push_back(
        {{.machine = name, .summary = summary, .work = InitControlPlane(), .adds_node = true}});
  };
  if (!survey.exists)
    init(survey.leader,
         "create the cluster, " + file.version() + note_of_missing_firewall(file, survey));
  for (const auto* machine : reached_machines(survey)) {
    if (!starts_with_the_first(survey, *machine)) continue;
    cas.push_back({machine->spec.name, "receive the CAs", ReceiveCas()});
    init(machine->spec.name, "start the control plane");
  }
  if (!cas.empty() && !survey.exists)
    cas.insert(cas.begin(), {survey.leader, "create the CAs", CreateCas()});
  plan.add({{cas}});
  plan.add(start);
  for (const auto& name : abandoned_members(file, survey))
    removals.push_back({survey.leader, "remove the etcd member " + name,
                        RemoveEtcdMember{{node_command::remove_etcd_member(name)}, name}});
  plan.add({.lanes = {removals}, .removes_members = true});
}

}  // namespace kcluster
