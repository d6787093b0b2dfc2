#include "phases/apply/plan/planner.h"

#include <algorithm>

#include "base/text.h"
#include "machines/plan/maintenance.h"
#include "phases/addons/plan/fleet.h"
#include "phases/apply/plan/firewall.h"
#include "phases/apply/plan/network_move.h"
#include "phases/apply/plan/users.h"
#include "phases/backup/plan/fleet.h"
#include "phases/certs/plan/timers.h"
#include "phases/encryption/plan/fleet.h"
#include "phases/init/plan/fleet.h"
#include "phases/join/plan/fleet.h"
#include "phases/monitor/plan/fleet.h"
#include "phases/network/plan/fleet.h"
#include "phases/reconfigure/plan/fleet.h"
#include "phases/repair/plan/fleet.h"
#include "phases/reset/plan/fleet.h"
#include "phases/restore/plan/fleet.h"
#include "phases/setup/plan/fleet.h"
#include "phases/setup/plan/sources.h"
#include "phases/upgrade/plan/fleet.h"
#include "phases/volumes/plan/fleet.h"
#include "plan/machines/differences.h"
#include "plan/machines/few_names.h"
#include "plan/machines/old_nodes.h"

namespace kcluster {
namespace {

FleetLane one_lane(std::initializer_list<FleetLane> parts) {
  FleetLane lane;
  for (const auto& part : parts) lane.insert(lane.end(), part.begin(), part.end());
  return lane;
}

FleetLane preparation_of(const SeenMachine& machine, const MachinesFile& file, const Survey& survey,
                         const FleetUpgrade& upgrade) {
  return one_lane({plan_setup(file, machine), plan_downloads(machine, file, survey, upgrade)});
}

FleetLane plan_marks(const SeenMachine& machine, const Survey& survey) {
  const auto& name = machine.spec.name;
  const auto old = survey.inheritances.find(name);
  const bool inherits = old != survey.inheritances.end();
  auto node = machine.is_member() ? survey.nodes.at(name) : Json::object();
  if (inherits) node = with_inheritance(node, old->second);
  const auto marked = marked_node(node, machine.spec, applied_marks_of(machine, survey));
  if (!inherits && marked == node) return {};
  std::string summary = "set labels and taints";
  if (inherits)
    summary += ", also those of its old node: " + few_names(inherited_marks(old->second));
  if (const auto removed = removed_marks(node, marked); !removed.empty())
    summary += "; remove " + join(removed, ", ");
  return {{name, summary, SetLabelsAndTaints()}};
}

void add_network_changes(const MachinesFile& file, const Survey& survey, FleetPlan& plan) {
  add_firewall_pulls(file, survey, plan);
  add_builtin_network(file, survey, plan);
  add_tunnel(file, survey, plan);
  add_firewall_changes(file, survey, plan);
  add_move_to_calico(file, survey, plan);
  add_network_move(survey, plan);
}

/// Once all of them have joined.
void add_work_on_nodes(const MachinesFile& file, const Survey& survey, FleetPlan& plan) {
  plan.add_for_each({}, survey, [&](const SeenMachine& each) {
    return one_lane({plan_pod_network_on(each, file, survey), plan_marks(each, survey),
                     each.is_member() ? FleetLane() : plan_approval_timer(each, file),
                     plan_renewal_timer(each, file), plan_volume_timer(each, survey),
                     plan_backup_schedule(each, file, survey, plan),
                     plan_monitor(each, file, survey)});
  });
}

/// The backup comes last, so that it has all that the run did.
void add_closing(const MachinesFile& file, const Survey& survey, FleetPlan& plan) {
  auto lane = plan_first_approvals(file, survey, plan);
  const auto& suspended =
      survey.suspended_webhooks.empty() ? survey.webhooks_in_the_way : survey.suspended_webhooks;
  if (!suspended.empty()) lane.push_back(resumption_of(suspended, survey));
  const auto backup_on = [&](const SeenMachine& each) {
    return plan_closing_backup(each, file, survey, plan);
  };
  if (!survey.exists && uses_own_backups(file))  // while the new nodes become ready
    plan.add_for_each({.after_all = true}, survey, backup_on);
  else
    for (const auto* machine : reached_machines(survey))
      lane = one_lane({lane, backup_on(*machine)});
  plan.add({.lanes = {lane}, .after_all = true, .closing = true});
}

void add_approval_timers(const MachinesFile& file, const Survey& survey, FleetPlan& plan) {
  plan.add_for_each({.essential = true}, survey, [&](const SeenMachine& each) {
    return each.is_member() ? plan_approval_timer(each, file) : FleetLane();
  });
}

void add_release_of_workloads(const Survey& survey, FleetPlan& plan) {
  if (survey.has_stale_hold)
    plan.add({{{{survey.leader, "start the workloads that a rehearsal's backup holds",
                 ReleaseWorkloads()}}}});
}

}  // namespace

FleetPlan plan_apply(const MachinesFile& file, const Survey& survey, const ApplyChoices& choices) {
  const FleetUpgrade upgrade(file, survey);
  const auto lost = lost_control_planes(file, survey);
  auto unlisted = unlisted_nodes(file, survey);
  std::erase_if(unlisted, [&](const auto& name) { return std::ranges::count(lost, name) > 0; });

  auto plan = plan_with_drains(choices.drain);
  plan.unmanaged = unmanaged_nodes(file, survey);
  if (survey.exists) add_access_changes(survey, plan);  // a revocation waits for nothing
  add_source_repairs(file, survey, plan);
  // An upgrade through several minor versions only begins if nothing is missing for any of them.
  plan.add_for_each(
      {.essential = upgrade.spans_several_minors()}, survey,
      [&](const SeenMachine& each) { return preparation_of(each, file, survey, upgrade); });
  plan.add(plan_taints_of_absent_nodes(file, survey));
  add_balancer_repairs(file, survey, plan);
  add_repairs(file, survey, plan);
  add_cluster_creation(file, survey, plan);
  add_release_of_workloads(survey, plan);
  add_removals(lost, file, survey, choices, plan);  // etcd takes no new member beside them
  add_replacements(survey, choices, plan);
  add_approval_timers(file, survey, plan);
  add_reconfiguration(file, survey, choices.drain.batch, plan);
  const bool kube_proxy_waits =
      !nodes_in_kube_proxys_way(survey).empty() && kube_proxy_skips_balancer(file, survey);
  if (!kube_proxy_waits) add_kube_proxy_changes(file, survey, plan);
  add_network_changes(file, survey, plan);
  add_upgrade_stages(file, survey, upgrade, choices.drain.batch, plan);
  add_encryption_change(survey, plan);
  add_joins(file, survey, plan);
  add_work_on_nodes(file, survey, plan);
  if (!survey.exists) add_access_changes(survey, plan);
  add_addons(survey, plan);
  add_removals(unlisted, file, survey, choices, plan);
  if (kube_proxy_waits) add_kube_proxy_changes(file, survey, plan);  // those nodes are gone now
  add_balancer_updates(file, survey, plan);
  add_closing(file, survey, plan);
  plan.question = "Apply this plan?";
  return plan;
}

FleetPlan plan_preparation(const MachinesFile& file, const Survey& survey) {
  const FleetUpgrade upgrade(file, survey);
  auto plan = plan_with_drains({});
  plan.add_for_each({}, survey, [&](const SeenMachine& each) {
    return each.is_member() ? FleetLane() : preparation_of(each, file, survey, upgrade);
  });
  return plan;
}

}  // namespace kcluster
