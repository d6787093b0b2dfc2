#include "phases/upgrade/fleet_rollback.h"

#include "phases/upgrade/plan/fleet_rollback.h"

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
  executor.run({plan}, members);
}

}  // namespace kcluster
