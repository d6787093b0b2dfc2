#include "phases/upgrade/fleet_rollback.h"

#include "phases/upgrade/plan/fleet_rollback.h"

namespace kcluster {
namespace {

void survey_upgrades(Members& members) {
  members.fleet.each([&](const MachineSpec& spec, Remote& remote) {
    members.survey.machine(spec.name).upgrade = remote.query(node_command::upgrade_status());
  });
  members.fleet.refuse_if_unfit();
  members.read_nodes();
}

std::vector<DueStep> due_rollbacks(Members& now) {
  survey_upgrades(now);
  return due_steps(plan_remaining_rollback(now.file, now.survey));
}

}  // namespace

void roll_back_cluster(const DrainChoices& choices, Executor& executor, Members& members) {
  survey_upgrades(members);
  const auto plan = [&](const Survey& survey) {
    return plan_rollback(members.file, survey, choices);
  };
  executor.run({plan, PlansAgain{"the upgrade is not rolled back everywhere", due_rollbacks}},
               members);
}

}  // namespace kcluster
