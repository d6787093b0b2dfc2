#include "machines/commands/rollback.h"

#include "plan/machines/setup.h"
#include "plan/machines/upgrade.h"
#include "plan/machines/upkeep.h"

namespace kcluster {
namespace {

void downgrade_kubelet(const MachineAction& action, Maintenance& maintenance, Members& members) {
  auto& remote = members.fleet.at(action.machine);
  const auto& facts = members.facts(action.machine);
  const bool installs = facts.kubelet != action.member;
  if (installs || action.runtime) remote.install_kcluster(facts.program);  // with the scripts
  if (action.runtime)
    remote.step_of_program("install " + action.runtime->runtime,
                           action.runtime->command(kAgentCache));
  if (installs) {
    const auto previous = with_version(members.file, action.member);
    remote.step_of_program("install kubelet", setup_command(previous, "kubelet", kAgentCache));
  }
  remote.step("restart the kubelet", node_command::restart_kubelet());
  maintenance.await_node(action.machine);
}

}  // namespace

void roll_back_cluster(const DrainChoices& choices, Executor& executor, Members& members) {
  members.fleet.each([&](const MachineSpec& spec, Remote& remote) {
    members.survey.machine(spec.name).upgrade = remote.query(node_command::upgrade_status());
  });
  members.fleet.require_no_failure();
  members.read_nodes();
  const auto plan = [&](const Survey& survey) {
    return plan_rollback(members.file, survey, choices);
  };
  const auto act = [&](const MachineAction& action, Maintenance& maintenance) {
    downgrade_kubelet(action, maintenance, members);
  };
  executor.run({.plan = plan, .handlers = {act}}, members);
}

}  // namespace kcluster
