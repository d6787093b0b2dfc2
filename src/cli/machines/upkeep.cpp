#include "cli/machines/commands.h"

#include <fmt/format.h>

#include <CLI/App.hpp>
#include <algorithm>
#include <utility>

#include "base/attempt.h"
#include "base/error.h"
#include "base/text.h"
#include "cli/cli11.h"
#include "cli/confirm.h"
#include "cli/drain_help.h"
#include "cli/machines/driver.h"
#include "cli/output.h"
#include "cli/session.h"
#include "cli/terminal.h"
#include "config/machines.h"
#include "machines/access/user_kubeconfig.h"
#include "machines/executor/members.h"
#include "machines/transport/remote.h"
#include "phases/apply/workflow.h"
#include "phases/backup/control_plane_backups.h"
#include "phases/backup/remote_backup.h"
#include "phases/etcd/fleet.h"
#include "phases/overview/fleet_findings.h"
#include "phases/reboot/fleet.h"
#include "phases/reboot/power_off.h"
#include "phases/reboot/update.h"
#include "phases/recovery/rehearsal.h"
#include "phases/recovery/restore.h"
#include "phases/restore/leftovers.h"
#include "phases/setup/bundle_source.h"
#include "phases/setup/image_reload.h"
#include "plan/machines/differences.h"
#include "workflow/confirm.h"

namespace kcluster {
namespace {

void drop_machines(MachinesFile& file, const std::function<bool(const MachineSpec&)>& dropped) {
  std::erase_if(file.machines, dropped);
  if (file.machines.empty() || !file.machines.front().control_plane)
    throw Error("no control plane is left in the file", "add a new machine with that role",
                Exit::usage);
}

/// A control plane that the user has left out still serves the run, unless it is off.
void drop_absent_control_planes(Driver& driver) {
  auto& fleet = driver.fleet;
  for (const auto& machine : driver.file.machines)
    if (machine.control_plane && driver.left_out.contains(machine.name))
      fleet.attempt_on(machine.name, [&] { fleet.at(machine); });
  const auto is_absent = [&](const MachineSpec& each) {
    return each.control_plane && fleet.is_unreachable(each.name);
  };
  if (std::ranges::all_of(driver.file.machines, [&](const MachineSpec& each) {
        return !each.control_plane || is_absent(each);
      }))
    fleet.require_no_failure();
  drop_machines(driver.file, is_absent);
  fleet.retry();
}

/// A damaged bundle must not stop a command that only takes lost images from it.
void open_bundle_if_present(const UpkeepScope& scope, Driver& driver) {
  auto& file = driver.file;
  const auto& ports = driver.runner.observed();
  if (file.bundle.empty() || !ports.files.look(ports.files.resolved(file.bundle))) return;
  if (scope.changes_version) return open_file_bundle(file, ports);
  if (const auto opened = attempt([&] { open_file_bundle(file, ports); }); !opened)
    driver.fleet.warn(
        file.machines.front().name,
        "cannot check whether the machines still have the bundle's images: " + opened.why);
}

/// A recovery must not wait for the credentials or the key that only future backups need.
void skip_backup_timers_if_unusable(Driver& driver) {
  auto& file = driver.file;
  if (!file.backup) return;
  const auto plan = attempt([&] { return plan_file_backups(file, driver.runner.observed()); });
  if (plan) return;
  driver.fleet.warn(
      file.machines.front().name,
      fmt::format("no backup timer is installed or updated: {}; correct that, and run: {}",
                  plan.why, file.command("apply")));
  file.backup.reset();
}

struct RestoreOutcome {
  bool has_restored_data = false;
  std::optional<Error> failed_check;
};

void restore_and_apply(const ClusterRestoreOptions& options, Driver& driver,
                       RestoreOutcome& outcome) {
  auto& ports = driver.runner.observed();
  auto members = driver.executor.members();
  const auto approved = restore_machines(options, driver.executor, members);
  if (!approved) return;
  outcome.has_restored_data = true;
  skip_backup_timers_if_unusable(driver);
  auto results = std::exchange(ports.report.results, {});
  const ApplyHooks hooks{[&] { driver.board.close(); },
                         std::bind_front(&RestoreForecast::covers, &approved->forecast)};
  outcome.failed_check = plan_and_apply(options.apply, hooks, driver.file, driver.executor);
  ports.report.results.push_back(failures_result(driver.fleet));
  Result applied{"apply", object_of(ports.report), ""};
  for (const auto& result : ports.report.results) applied.words += result.words;
  results.push_back(applied);
  if (approved->recovery.rehearsal != Rehearsal::none && driver.fleet.failures().empty())
    results.push_back(rehearsal_result(approved->recovery, members));
  ports.report.results = results;
}

}  // namespace

std::string first_control_plane(Driver& driver) {
  for (const auto& machine : driver.file.machines) {
    const auto require_member = [&] {
      if (driver.fleet.at(machine).facts().control_plane.empty())
        throw Error("it is not a control plane of any cluster", driver.file.command("apply"));
    };
    if (machine.control_plane && driver.fleet.attempt_on(machine.name, require_member))
      return machine.name;
  }
  driver.fleet.require_no_failure();
  throw Error("the file has no control plane");
}

std::vector<CLI::Option*> add_drain_choices(CLI::App& command, DrainChoices& choices) {
  return {
      command.add_option(
          "--batch", choices.batch,
          "how many workers are drained or restarted at once: a number or a share (default 10%)"),
      command.add_flag("--force", choices.force, kForceDrainHelp),
      command.add_option("--workload-timeout", choices.workload_timeout, kWorkloadTimeoutHelp),
      command.add_option("--timeout", choices.timeout,
                         "for a node's drain, and again for its return (default 10m)")};
}

void run_upkeep(const Globals& globals, const MachinesOptions& options, const UpkeepScope& scope,
                const std::function<void(Executor&, Members&)>& work) {
  Driver driver(globals, options, scope.yes);
  auto& ports = driver.runner.observed();
  if (scope.control_planes_only)
    drop_machines(driver.file, std::not_fn(&MachineSpec::control_plane));
  drop_absent_control_planes(driver);
  check_user_kubeconfig("", ports);
  open_bundle_if_present(scope, driver);
  driver.locked([&] {
    auto members = driver.executor.members();
    members.left_out = driver.left_out;
    if (scope.rotates_cas) accept_changing_cas(members.survey);
    members.require_cluster();
    if (!scope.changes_version) reload_images_first(driver.executor, members);
    plan_leftover_webhooks(driver.executor, members);
    work(driver.executor, members);
  });
  print_results(ports.report, globals.output);
  std::fflush(stdout);
  driver.require_no_failure();
}

void run_on_control_plane(const Globals& globals, const MachinesOptions& options,
                          std::vector<std::string> words) {
  Driver driver(globals, options);
  words.push_back("--output=" + globals.output);
  if (globals.dry_run) words.emplace_back("--dry-run");
  const auto ending = driver.fleet.at(first_control_plane(driver)).relay(words);
  print_text(ending.out);
  require_success(ending);
  print_text(ending.err, stderr);
}

/// Every other command with -f needs that control plane too, so its lock is enough.
void defragment_from_file(const Globals& globals, const MachinesOptions& options) {
  if (globals.dry_run) return run_on_control_plane(globals, options, {"etcd", "defrag"});
  Driver driver(globals, options);
  const auto chosen = first_control_plane(driver);
  drop_machines(driver.file, [&](const MachineSpec& each) { return each.name != chosen; });
  driver.fleet.retry();
  Ending ending;
  driver.locked([&] {
    auto members = driver.executor.members();
    ending = defragment_through_leader(globals.output, driver.executor, members);
  });
  print_text(ending.out);
  driver.fleet.require_no_failure();
  print_text(ending.err, stderr);
}

void restore_from_file(const Globals& globals, const MachinesOptions& options,
                       ClusterRestoreOptions restore, std::string& key_file, bool yes) {
  Driver driver(globals, options, yes);
  auto& ports = driver.runner.observed();
  restore.unattended = yes;
  auto& backup = restore.restore.backup;
  const auto& destroyed = restore.restore.choices.without;
  drop_machines(driver.file, [&](const MachineSpec& each) {
    return std::ranges::count(destroyed, each.name) > 0;
  });
  use_backup_settings(driver.file, backup, key_file);
  backup.control_planes = std::make_shared<ControlPlaneBackups>(driver.file, driver.fleet);
  if (!restore.restore.undo) {
    adapt_to_rehearsal(restore.restore.choices.rehearsal, driver.file);
    read_local_files(restore.apply, driver.file, ports);
  }
  RestoreOutcome outcome;
  try {
    driver.locked([&] { restore_and_apply(restore, driver, outcome); });
    print_results(ports.report, globals.output);
    std::fflush(stdout);
    if (outcome.failed_check) throw Error(*outcome.failed_check);
    driver.fleet.require_no_failure();
  } catch (Error& error) {
    if (!outcome.has_restored_data && error.exit == Exit::preflight &&
        driver.fleet.lacks_control_plane())
      error.remedy =
          "every control plane of the file takes part; name those that are gone for good with "
          "--destroyed";
    throw;
  }
}

void add_reboot(CLI::App& command, Session& session) {
  const auto machines = add_changed_machines(command, {}, Hooks::run);
  command.get_option("--file")->required();
  const auto options = std::make_shared<RebootOptions>();
  command.add_flag(
      "--if-needed", options->if_needed,
      "reboot only machines that have a newer kernel installed, or /run/reboot-required");
  command.add_option("--run", options->run,
                     "shell command for each drained machine before its reboot");
  command
      .add_flag("--update", options->updates,
                "install the system's updates; a machine that then fails its check gets its old "
                "packages back")
      ->excludes("--if-needed", "--run");
  command
      .add_flag("--off", options->switches_off,
                "for a power cut: take a backup, stop all pods without evicting them, and switch "
                "the machines off")
      ->excludes("--if-needed", "--run", "--update");
  add_drain_choices(command, options->drain);
  add_selection(command, *machines, "machines");
  command.get_option("--yes")->description("do not prompt");
  add_dry_run(command, "check the machines and show the plan; change nothing");
  add_output(command, session.globals);
  runs(command, session, [&session, machines, options] {
    run_upkeep(session.globals, *machines, {.yes = machines->yes},
               [&](Executor& executor, Members& members) {
                 warn_of_findings(members.file, members.fleet);
                 if (options->updates) return update_machines(*options, executor, members);
                 if (options->switches_off) return switch_off_machines(*options, executor, members);
                 reboot_machines(*options, executor, members);
               });
  });
}

}  // namespace kcluster
