#include "phases/reconfigure/plan/fleet.h"

#include <algorithm>

#include "base/text.h"
#include "plan/machines/differences.h"
#include "plan/machines/file_sets.h"

namespace kcluster {
namespace {

FleetLane address_lane(const MachinesFile& file, const Survey& survey, const SeenMachine& machine) {
  if (!needs_move(file, survey, machine)) return {};
  return {{machine.spec.name, "move the node to " + machine.spec.address, MoveNode(),
           machine.spec.control_plane ? "etcd, control plane, kubelet" : "kubelet"}};
}

FleetLane settings_lane(const MachinesFile&, const Survey& survey, const SeenMachine& machine) {
  const auto& name = machine.spec.name;
  std::vector<std::string> parts, restarts;
  if (const auto due = survey.reconfigured.find(name); due != survey.reconfigured.end()) {
    parts.emplace_back("apply the changed settings");
    restarts = due->second;
  }
  if (const auto due = machine.due_file_sets.find(kFilesSet); due != machine.due_file_sets.end()) {
    parts.push_back(files_summary(due->second));
    for (const auto& each : due->second.restarts)
      if (std::ranges::count(restarts, each) == 0) restarts.push_back(each);
  }
  if (parts.empty()) return {};
  return {{.machine = name,
           .summary = (machine.settings_need_drain ? "drain, " : "") + join(parts, "; "),
           .work = ApplySettings(),
           .restarts = join(restarts, ", "),
           .drains = machine.settings_need_drain,
           .failure_hint = name == survey.leader ? "" : "to roll back: apply the previous file"}};
}

FleetLane endpoint_lane(const MachinesFile& file, const Survey& survey,
                        const SeenMachine& machine) {
  const auto wanted = file.endpoint();
  if (wanted.empty() || (machine.facts->server == "https://" + wanted && !survey.endpoint.empty()))
    return {};
  return {{machine.spec.name, "use the endpoint " + wanted, SetEndpoint(),
           machine.spec.control_plane ? "kube-proxy" : "kubelet"}};
}

}  // namespace

void add_reconfiguration(const MachinesFile& file, const Survey& survey, const std::string& batch,
                         FleetPlan& plan) {
  for (const auto rule : {address_lane, settings_lane, endpoint_lane})
    plan.add_for_members(survey, batch,
                         [&](const SeenMachine& each) { return rule(file, survey, each); });
  if (survey.proxy_skips_balancer)  // it can only follow once every node has its balancer
    plan.add(step_alone(
        {survey.leader, "point kube-proxy at the API balancer", SetEndpoint(), "kube-proxy"}));
}

}  // namespace kcluster
