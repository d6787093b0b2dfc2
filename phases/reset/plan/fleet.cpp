#include "phases/reset/plan/fleet.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "base/text.h"
#include "kubernetes/nodes.h"
#include "kubernetes/readiness.h"
#include "phases/reset/plan/member_match.h"
#include "plan/machines/differences.h"

namespace kcluster {
namespace {

std::string name_of(const ListedMember& member) {
  return member.name.empty() ? member.peer_urls.front() : member.name;
}

/// The name of its etcd member, as `kcluster node remove` will find it; "": it has none.
std::string member_of(const std::string& node, const Survey& survey) {
  std::vector<Json> nodes;
  for (const auto& each : survey.nodes) nodes.push_back(each.second);
  const auto* member = MemberMatch(node, nodes).find(survey.listed_members);
  return member == nullptr ? "" : name_of(*member);
}

std::string with_etcd_member(const std::string& node, const Survey& survey) {
  const auto member = member_of(node, survey);
  return member.empty() ? "" : " and its etcd member " + member;
}

/// etcd's members after the plan's steps so far, and whether each is expected to run.
std::map<std::string, bool> members_after(const FleetPlan& plan, const Survey& survey) {
  std::map<std::string, bool> members;
  for (const auto& member : survey.listed_members)
    members[name_of(member)] =
        !survey.unresponsive_members.contains(member.name) &&
        !(survey.nodes.contains(member.name) && readiness(survey.nodes.at(member.name)).unknown);
  for (const auto& action : plan.actions()) {
    if (action.removes_node) members.erase(member_of(action.machine, survey));
    if (const auto* old = action.work.as<RemoveOldNode>())
      members.erase(member_of(old->node, survey));
    if (action.adds_node && survey.machine(action.machine).spec.control_plane)
      members[action.machine] = true;
  }
  return members;
}

/// "; etcd then has 2 members and tolerates no failure", if the node has a member.
std::string etcd_without(const std::string& node, const FleetPlan& plan, const Survey& survey) {
  const auto own = member_of(node, survey);
  if (own.empty()) return {};
  auto members = members_after(plan, survey);
  members.erase(own);
  const auto all = std::ssize(members);
  const auto running = std::ranges::count_if(members, [](const auto& each) { return each.second; });
  const auto spare = running - (all / 2 + 1);
  return fmt::format("; etcd then has {} member{}{} and tolerates {} failure{}", all,
                     all == 1 ? "" : "s",
                     running == all ? "" : fmt::format(" ({} down)", all - running),
                     spare > 0 ? std::to_string(spare) : "no", spare > 1 ? "s" : "");
}

std::string removal_summary(const std::string& node, const MachinesFile& file, const Survey& survey,
                            const FleetPlan& plan) {
  const auto heir =
      std::ranges::find(file.machines, last_known_address(survey, node), &MachineSpec::address);
  const bool control_plane = is_control_plane_node(survey.nodes.at(node));
  std::string reset = control_plane ? ", reset, delete its local backups" : ", reset";
  if (heir != file.machines.end())
    reset = "; no reset, because " + heir->name + " has its address now";
  return fmt::format("drain, remove the {}{}{}{}", control_plane ? "control plane" : "node",
                     with_etcd_member(node, survey), reset, etcd_without(node, plan, survey));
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
                            .summary = removal_summary(name, file, survey, plan),
                            .work = RemoveNode(),
                            .restarts = "pods",
                            .removes_node = true}}},
                .disruptive = true});
    else
      plan.unlisted.push_back(name);
}

FleetPlan plan_reset_of_machines(const Survey& survey, const ResetChoices& choices) {
  const auto lane_of = [&](const std::string& name) {
    return FleetLane{{.machine = name,
                      .summary = "reset",
                      .work = ResetMachine{{node_command::reset(choices)}},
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
  plan.question =
      "Delete the cluster with all its data and local backups on " + join(names, ", ") + "?";
  return plan;
}

std::vector<MachineAction> plan_remaining_resets(const Survey& survey) {
  auto actions = plan_reset_of_machines(survey, {}).actions();
  std::erase_if(actions, [&](const MachineAction& action) {
    const auto& facts = survey.machine(action.machine).facts;
    return !facts ||
           (facts->node.empty() && facts->control_plane.empty() && facts->etcd_member.empty());
  });
  return actions;
}

}  // namespace kcluster
