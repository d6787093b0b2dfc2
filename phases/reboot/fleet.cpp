#include "phases/reboot/fleet.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "host/rfc3339.h"
#include "kube/objects.h"
#include "kubernetes/names.h"
#include "kubernetes/readiness.h"
#include "machines/executor/action_run.h"
#include "machines/executor/members.h"
#include "machines/transport/remote.h"
#include "node/cluster_objects.h"
#include "phases/reboot/boot.h"
#include "phases/reboot/obstacles.h"
#include "phases/reboot/own_machine.h"
#include "pki/digest.h"

namespace kcluster {
namespace {

constexpr const char* kProgress = "kcluster-reboot";

void run_users_command(const std::string& command, ActionRun& run) {
  // needrestart would restart the very service that runs the command.
  if (!command.empty())
    run.remote().step_of_program("run the command",
                                 {"env", "--chdir=/", "DEBIAN_FRONTEND=noninteractive",
                                  "NEEDRESTART_SUSPEND=1", "sh", "-c", command});
}

std::string request_of(const RebootOptions& options) {
  return hex(sha256(fmt::format("{} {}", options.if_needed, options.run)));
}

Members::Names rebooted_before(const std::string& request, Members& members) {
  const auto progress = members.api().get(system_config_map(kProgress)).value_or(Json());
  const auto started = parse_time(string_in(progress, "/data/started"));
  if (string_in(progress, "/data/request") != request || !started ||
      members.here.clock.now() - *started > std::chrono::days(1))
    return {};
  auto done = split(string_in(progress, "/data/done"), ' ');
  std::erase(done, "");
  return done;
}

}  // namespace

std::vector<DueStep> due_reboots(const RebootOptions& options,
                                 const std::set<std::string>& left_out, Members& now) {
  now.read_nodes();
  std::vector<DueStep> due;
  for (const auto* machine : reached_machines(now.survey)) {
    const auto& name = machine->spec.name;
    if (left_out.contains(name) || name == options.own_machine) continue;
    const bool has_rebooted = std::ranges::any_of(now.survey.performed, [&](const auto& each) {
      return each.machine == name && value_in(each.output, "/rebooted") == true;
    });
    const auto node = now.survey.nodes.find(name);
    const auto trouble = unready(node == now.survey.nodes.end() ? Json() : node->second);
    if (has_rebooted && trouble)
      due.push_back({name, "come back from its reboot", *trouble});
    else if (options.if_needed && machine->facts->needs_reboot)
      due.push_back({name, "reboot",
                     has_rebooted
                         ? "it has rebooted, but still has /run/reboot-required or a "
                           "newer kernel in /boot; check which kernel its boot loader starts"
                         : ""});
  }
  if (!options.updates && !rebooted_before(request_of(options), now).empty())
    due.push_back({now.survey.leader, std::string("delete the ConfigMap ") + kProgress,
                   "the next reboot would skip the machines that it lists"});
  return due;
}

void RebootMachine::run(ActionRun& run) const {
  const auto& name = run.action.machine;
  run_users_command(command, run);
  bring_up(!if_needed || run.remote().facts().needs_reboot, run);
  // Only now may a later run take this machine for done.
  run.members.api(name).change(system_config_map(kProgress), [&](Json& progress) {
    progress["data"]["done"] = string_in(progress, "/data/done") + " " + name;
  });
}

NotYet RebootMachine::missing(ActionRun& run) const { return stale_report(run.node(), run); }

void PrepareOwnReboot::run(ActionRun& run) const {
  const auto& name = run.action.machine;
  run_users_command(command, run);
  const bool reboots = !if_needed || run.remote().facts().needs_reboot;
  run.output = {{"rebootFollows", reboots}};
  const bool has_hooks = std::ranges::any_of(run.file.setup.hooks, [&](const Hook& hook) {
    return hook.moment == Hook::Moment::after_ready && std::ranges::count(hook.machines, name) > 0;
  });
  if (has_hooks) {
    run.maintenance.note_hooks_due(name, true);
    run.warn("its afterReady hooks are left to the next run: " + run.file.command("apply"));
  }
  if (!reboots) {
    run.maintenance.end(name, has_hooks);
    return run.maintenance.await_workloads(name);
  }
  refuse_new_obstacles(run);
  run.step(node_command::uncordon_at_boot());
}

NotYet PrepareOwnReboot::missing(ActionRun& run) const {
  if (run.output.at("rebootFollows") != true) return std::nullopt;
  const auto enabled = run.remote().run_program({"systemctl", "is-enabled", "kcluster-uncordon"});
  return unless(enabled.exit == 0, "nothing would uncordon it after the boot");
}

void reboot_machines(RebootOptions options, Executor& executor, Members& members) {
  members.read_nodes();
  options.own_machine = own_machine(members);
  const auto request = request_of(options);
  const auto done = rebooted_before(request, members);
  refuse_lasting_outage(plan_reboot(members.survey, options, done, members.left_out), members);
  if (!members.runner.dry_run()) release_abandoned_lock(members);
  bool has_ended = false;
  const auto checkpoint = [&](const std::string& name) {
    has_ended = name == kRebootEnds;
    if (has_ended)
      members.api().remove(system_config_map(kProgress));
    else
      members.api().create_or_update(config_map(
          names::kube_system, kProgress,
          {{"request", request}, {"started", rfc3339(members.here.clock.now())}, {"done", ""}}));
  };
  const auto plan = [&](const Survey& survey) {
    return plan_reboot(survey, options, done, members.left_out);
  };
  const PlansAgain closing{"not every machine is done",
                           std::bind_front(due_reboots, options, members.left_out)};
  executor.run({.plan = plan, .closing = closing, .checkpoint = checkpoint}, members);
  if (!has_ended) return;
  report_reboots("", options.own_machine, members);
}

std::size_t count_performed(const Survey& survey, const char* key) {
  return static_cast<std::size_t>(std::ranges::count_if(
      survey.performed,
      [&](const PerformedAction& each) { return value_in(each.output, key) == true; }));
}

void report_reboots(const std::string& before, const std::string& own_machine, Members& members) {
  auto& words = std::ranges::find(members.here.report.results, "performed", &Result::name)->words;
  words = fmt::format("{}rebooted {} of {} machines\n", before,
                      count_performed(members.survey, "/rebooted"), members.file.machines.size());
  if (count_performed(members.survey, "/rebootFollows") == 0) return;
  auto& remote = members.fleet.at(own_machine);
  if (members.survey.machine(own_machine).spec.control_plane) remote.prepare_reboot();
  shut_down_in_a_moment("reboot", remote);
  words += "this machine reboots in a moment, and uncordons itself once it is ready\n";
}

}  // namespace kcluster
