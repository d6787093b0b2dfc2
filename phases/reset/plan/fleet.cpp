#include "phases/reset/plan/fleet.h"

#include <algorithm>

#include "base/text.h"
#include "phases/reset/plan/member_match.h"
#include "plan/machines/differences.h"

namespace kcluster {
namespace {

/// As `kcluster node remove` will find it.
std::string with_etcd_member(const std::string& node, const Survey& survey) {
  std::vector<Json> nodes;
  for (const auto& each : survey.nodes) nodes.push_back(each.second);
  const auto* member = MemberMatch(node, nodes).find(survey.listed_members);
  if (member == nullptr) return {};
  return " and its etcd member " +
         (member->name.empty() ? member->peer_urls.front() : member->name);
}

std::string removal_summary(const std::string& node, const MachinesFile& file,
                            const Survey& survey) {
  const auto summary = "drain, remove the node" + with_etcd_member(node, survey);
  const auto heir =
      std::ranges::find(file.machines, last_known_address(survey, node), &MachineSpec::address);
  return heir == file.machines.end()
             ? summary + ", reset"
             : summary + "; no reset, because " + heir->name + " has its address now";
}

}  // namespace

void add_replacements(const Survey& survey, const ApplyChoices& choices, FleetPlan& plan) {
  FleetLane lane;
  for (const auto* machine : reached_machines(survey))
    if (const auto& name = machine->spec.name;
        has_predecessor(survey, *machine) && std::ranges::count(choices.replace, name) > 0)
      lane.push_back({survey.leader, "remove the old node " + name + with_etcd_member(name, survey),
                      RemoveOldNode{name}});
  plan.add({.lanes = {lane}, .removes_members = true});
}

void add_removals(const std::vector<std::string>& nodes, const MachinesFile& file,
                  const Survey& survey, const ApplyChoices& choices, FleetPlan& plan) {
  for (const auto& name : nodes)
    if (may_remove(choices, name))
      plan.add({.lanes = {{{.machine = name,
                            .summary = removal_summary(name, file, survey),
                            .work = RemoveNode(),
                            .restarts = "pods",
                            .removes_node = true}}},
                .disruptive = true});
    else
      plan.unlisted.push_back(name);
}

FleetPlan plan_reset_of_machines(const Survey& survey, bool clean_network) {
  const auto lane_of = [&](const std::string& name) {
    return FleetLane{{.machine = name,
                      .summary = "reset",
                      .work = ResetMachine{{node_command::reset(clean_network)}},
                      .check = node_command::reset_preflight()}};
  };
  FleetPlan plan;
  FleetStage workers{.after_all = true};
  for (const auto& name : survey.workers()) workers.lanes.push_back(lane_of(name));
  plan.add(workers);
  std::vector<std::string> names;
  for (const auto& machine : survey.machines) names.push_back(machine.spec.name);
  for (auto machine = survey.machines.rbegin(); machine != survey.machines.rend(); ++machine)
    if (machine->spec.control_plane)
      plan.add({.lanes = {lane_of(machine->spec.name)}, .after_all = true});
  plan.question = "Delete the cluster with all its data on " + join(names, ", ") + "?";
  return plan;
}

}  // namespace kcluster
