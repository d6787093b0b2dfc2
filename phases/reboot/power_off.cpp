#include "phases/reboot/power_off.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/json_in.h"
#include "kubernetes/paths.h"
#include "phases/reboot/boot.h"
#include "phases/reboot/fleet.h"
#include "phases/reboot/obstacles.h"
#include "phases/reboot/own_machine.h"
#include "phases/reboot/plan/power_off.h"
#include "workloads/replicas.h"
#include "workloads/survey.h"

namespace kcluster {
namespace {

agent::StopPodsRequest pods_to_stop(ActionRun& run) {
  const auto longest = std::chrono::ceil<Seconds>(run.plan.timeout);
  agent::StopPodsRequest request;
  for (const auto& each : pods_on(run.action.machine, run.members.api()))
    if (const PodSummary pod(each); pod.is_evicted_by_drain())
      request.grace_periods[pod.uid] =
          static_cast<unsigned>(std::clamp(grace_period(each), Seconds(0), longest).count());
  return request;
}

}  // namespace

void BackUpBeforePowerOff::run(ActionRun& run) const {
  run.remote().make_directory(paths::own_backups);
  run.before = run.remote().list(paths::own_backups);
  run.step(node_command::take_backup(paths::own_backups, {}, {}));
}

NotYet BackUpBeforePowerOff::missing(ActionRun& run) const {
  return unless(run.before != Json(run.remote().list(paths::own_backups)), "it has no new backup");
}

void SwitchOff::run(ActionRun& run) const {
  run.remote().call(agent::stop_pods, pods_to_stop(run));
  run.output = {{"isOff", at_once}, {"follows", !at_once}};
  // The connection may end before the response.
  const auto asked = attempt([&] {
    return at_once ? run.remote().run_program({"systemctl", "poweroff"}) : Ending();
  });
  if (asked && asked->exit == 1 && !asked->err.empty()) require_success(*asked);
}

NotYet SwitchOff::missing(ActionRun& run) const {
  if (!at_once) return unless(!run.remote().call(agent::kubelet_start), "its kubelet still runs");
  return unless(!attempt([&] { return boot_id(run.remote()); }), "it has not shut down");
}

void switch_off_machines(RebootOptions options, Executor& executor, Members& members) {
  members.read_nodes();
  options.own_machine = own_machine(members);
  const auto plan = [&](const Survey& survey) {
    return plan_power_off(survey, options, members.left_out);
  };
  refuse_lasting_outage(plan(members.survey), members);
  const NoClosingPlan closing("no machine is left to ask");
  if (executor.run({.plan = plan, .closing = closing}, members).outcome == RunOutcome::only_shown)
    return;
  std::size_t count = count_performed(members.survey, "/isOff");
  for (const auto& each : members.survey.performed)
    if (value_in(each.output, "/follows") == true && members.fleet.attempt_on(each.machine, [&] {
          shut_down_in_a_moment("poweroff", members.fleet.at(each.machine));
        }))
      ++count;
  std::ranges::find(members.here.report.results, "performed", &Result::name)->words = fmt::format(
      "{} of {} machines are shutting down; cut the power once they are off\n"
      "switch them on in any order, and the cluster comes back by itself\n",
      count, members.file.machines.size());
}

}  // namespace kcluster
