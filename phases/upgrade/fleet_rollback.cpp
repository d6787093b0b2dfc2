#include "phases/upgrade/fleet_rollback.h"

#include "base/attempt.h"
#include "phases/upgrade/package_check.h"
#include "phases/upgrade/plan/fleet_rollback.h"
#include "status/deferred_addons.h"
#include "workloads/redundancy.h"

namespace kcluster {

void roll_back_cluster(const DrainChoices& choices, Executor& executor, Members& members) {
  members.fleet.each([&](const MachineSpec& spec, Remote& remote) {
    members.survey.machine(spec.name).upgrade = remote.query(node_command::upgrade_status());
  });
  members.fleet.refuse_if_unfit();
  members.read_nodes();
  const auto plan = [&](const Survey& survey) {
    return plan_rollback(members.file, survey, choices);
  };
  attempt([&] {  // only for the plan's words
    const auto api = members.api();
    members.survey.kube_proxy_tag = addon_tag(kKubeProxy, api);
    members.survey.has_deferred_addons = !deferred_addons(api).empty();
  });
  check_previous_packages(members.file, plan(members.survey), members.fleet, members.survey);
  if (executor.run({plan}, members).outcome != RunOutcome::complete) return;
  attempt([&] {
    for (const auto& warning : deferred_addon_warnings(members.api()))
      members.fleet.warn(members.survey.leader, warning);
  });
}

}  // namespace kcluster
