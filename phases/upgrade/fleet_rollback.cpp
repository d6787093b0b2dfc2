#include "phases/upgrade/fleet_rollback.h"

#include <set>

#include "base/attempt.h"
#include "phases/setup/image_reload.h"
#include "phases/upgrade/package_check.h"
#include "phases/upgrade/plan/fleet_rollback.h"
#include "status/deferred_addons.h"
#include "workloads/redundancy.h"

namespace kcluster {
namespace {

void survey_upgrades(Members& members) {
  members.fleet.each([&](const MachineSpec& spec, Remote& remote) {
    members.survey.machine(spec.name).upgrade = remote.query(node_command::upgrade_status());
  });
  members.fleet.refuse_if_unfit();
  members.read_nodes();
}

std::vector<DueStep> due_rollbacks(const std::set<std::string>& keep_runtime, Members& now) {
  survey_upgrades(now);
  for (auto& machine : now.survey.machines)
    machine.keeps_runtime = keep_runtime.contains(machine.spec.name);
  return due_steps(plan_remaining_rollback(now.file, now.survey));
}

}  // namespace

void roll_back_cluster(const DrainChoices& choices, Executor& executor, Members& members) {
  survey_upgrades(members);
  survey_lost_images(members);
  const auto plan = [&](const Survey& survey) {
    return plan_rollback(members.file, survey, choices);
  };
  attempt([&] {  // only for the plan's words
    const auto api = members.api();
    members.survey.kube_proxy_tag = addon_tag(kKubeProxy, api);
    members.survey.has_deferred_addons = !deferred_addons(api).empty();
  });
  check_previous_packages(members.file, plan(members.survey), members.fleet, members.survey);
  std::set<std::string> keep_runtime;  // the user was told to change these by hand
  for (const auto& machine : members.survey.machines)
    if (machine.keeps_runtime) keep_runtime.insert(machine.spec.name);
  const PlansAgain closing{"the upgrade is not rolled back everywhere",
                           [&](Members& now) { return due_rollbacks(keep_runtime, now); }};
  if (executor.run({plan, closing}, members).outcome != RunOutcome::complete) return;
  attempt([&] {
    for (const auto& warning : deferred_addon_warnings(members.api()))
      members.fleet.warn(members.survey.leader, warning);
  });
}

}  // namespace kcluster
