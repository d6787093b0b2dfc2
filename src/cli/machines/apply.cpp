#include <fmt/format.h>
#include <CLI/App.hpp>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/warnings.h"
#include "cli/confirm.h"
#include "cli/local_runner.h"
#include "cli/machines/board.h"
#include "cli/machines/commands.h"
#include "cli/machines/driver.h"
#include "cli/output.h"
#include "cli/session.h"
#include "cli/terminal.h"
#include "config/json_schema.h"
#include "node/reach.h"
#include "phases/addons/sources.h"
#include "phases/apply/describe.h"
#include "phases/apply/first_file.h"
#include "phases/apply/local_inputs.h"
#include "phases/apply/plan/file_alone.h"
#include "phases/apply/survey.h"
#include "phases/apply/workflow.h"
#include "phases/backup/remote_backup.h"
#include "phases/overview/fleet_findings.h"
#include "phases/restore/loss.h"
#include "plan/machines/selection.h"
#include "plan/machines/survey.h"
#include "ports/ports.h"

namespace kcluster {
namespace {

struct ApplyOptions : ApplyRequest {
  std::optional<bool> drains_for_patches;
  bool prune_all = false, exit_code = false, no_kubeconfig = false;
  ReviewChoices reviewed;
};

/// 1 to 3 are taken by failures.
constexpr int kChangesPending = 4;

void exit_if_changes_are_pending(const Report& report) {
  const auto plan = std::ranges::find(report.results, "plan", &Result::name);
  if (!plan->value.empty())
    throw Error("the cluster differs from the file", "run the command without --dry-run",
                static_cast<Exit>(kChangesPending));
}

void refuse_excepted_control_planes(const MachinesFile& file, const MachinesOptions& options) {
  const auto excepted = left_out_machines(file, {.except = options.except});
  for (const auto& machine : file.machines)
    if (machine.control_plane && excepted.contains(machine.name))
      throw Error("--except matches " + machine.name + ", but apply needs every control plane",
                  "start it; if it is gone for good, take it out of the file and add --prune",
                  Exit::usage);
}

void read_inputs(ApplyRequest& request, MachinesFile& file, const Ports& ports, Ports& tools) {
  read_local_files(request, file, ports);
  if (file.backup) check_backup_keys(*file.backup, ports.files);
  request.tools = &tools;
  request.addons = read_addons(file, tools);
}

/// The run would renew it, although that is no step of the plan.
void warn_of_own_kubeconfig(Driver& driver) {
  const auto& ports = driver.runner.observed();
  for (const auto& each : findings_of_this_computer(driver.file, driver.fleet, ports))
    tell(ports.tell, {Event::Kind::warning, "", each.what + "; a run without --dry-run renews it"});
}

void take_flags(const MachinesOptions& machines, ApplyOptions& options) {
  options.reviewed.asks_nobody = machines.yes;
  options.review = options.reviewed;
  options.saves_kubeconfig = !options.no_kubeconfig;
  options.choices.prune |= options.prune_all;
  options.choices.addons.prune |= options.prune_all;
}

void run_apply(const Globals& globals, const MachinesOptions& machines, ApplyOptions options) {
  Driver driver(globals, machines, machines.yes);
  if (options.exit_code && !driver.runner.dry_run())
    throw Error("--exit-code is only for a dry run", "add --dry-run", Exit::usage);
  refuse_excepted_control_planes(driver.file, machines);
  if (options.drains_for_patches) driver.file.drains_for_patches = *options.drains_for_patches;
  take_flags(machines, options);
  auto tools = driver.runner.ports_for_tools();
  read_inputs(options, driver.file, driver.runner.observed(), tools);
  driver.board.hold_warnings();
  options.lists_warnings = !driver.board.prints_warnings();
  // a plan that is only shown, or that someone is asked about, must be complete
  if (machines.yes && !driver.runner.dry_run()) driver.fleet.connect();
  const ApplyHooks hooks{[&] { driver.board.close(); }};
  std::optional<Error> failed_check;
  const auto work = [&] {
    failed_check = plan_and_apply(options, hooks, driver.file, driver.executor);
  };
  try {
    driver.locked(work);
  } catch (Error& error) {
    if (error.exit == Exit::preflight && driver.fleet.lacks_control_plane())
      add_recovery_remedy(error, driver.file, gather_facts(driver.file, driver.fleet), driver.fleet,
                          driver.runner);
    throw;
  }
  if (driver.runner.dry_run() && options.saves_kubeconfig) warn_of_own_kubeconfig(driver);
  auto& report = driver.runner.observed().report;
  report.results.push_back(failures_result(driver.fleet));
  print_results(report, globals.output);
  std::fflush(stdout);
  if (failed_check) {
    std::ranges::copy(driver.fleet.failures(), std::back_inserter(failed_check->findings));
    throw Error(*failed_check);
  }
  driver.require_no_failure();
  if (options.exit_code) exit_if_changes_are_pending(report);
}

void add_team_flags(CLI::App& command, ApplyOptions& options) {
  command
      .add_option("--plan", options.reviewed.fingerprint,
                  "refuse any plan but the one with this fingerprint, which --dry-run prints")
      ->type_name("FINGERPRINT");
  command.add_flag("--on-purpose", options.reviewed.is_on_purpose,
                   "also apply a file that is older than the cluster's, switches a protection off, "
                   "or renames the cluster");
  command.add_option("--kubeconfig", options.kubeconfig,
                     "kubeconfig to add the cluster to; default: $KUBECONFIG, ~/.kube/config");
  command
      .add_flag("--no-kubeconfig", options.no_kubeconfig, "issue no credential, as for a CI job")
      ->excludes("--kubeconfig");
}

void print_machines(const Globals& globals) {
  LocalRunner runner(globals);
  print_data(describe_own_cluster(runner.ports()));
}

}  // namespace

void validate_machines_file(const Globals& globals, std::string_view text,
                            const std::string& name) {
  LocalRunner runner(globals);
  auto& ports = runner.observed();
  auto file = parse_machines_file(text, name, ports);
  tell_warnings(ports.tell, file.warnings);
  ApplyRequest request;
  auto tools = runner.ports_for_tools();
  read_inputs(request, file, ports, tools);
  tell_warnings(ports.tell, check_file_alone(file, request.network));
}

void validate_machines_file_offline(const Globals& globals, std::string_view text,
                                    const std::string& name) {
  LocalRunner runner(globals);
  auto& ports = runner.observed();
  auto file = parse_machines_file(text, name, ports);
  tell_warnings(ports.tell, file.warnings);
  tell_warnings(ports.tell, check_file_alone(file, {file.pod_network, {}}));
  tell_warnings(ports.tell, faults_in_local_inputs(file, ports));
}

void add_apply(CLI::App& command, Session& session) {
  const auto machines = add_changed_machines(command, {}, Hooks::run);
  command.get_option("--file")->required();
  const auto options = std::make_shared<ApplyOptions>();
  command.get_option("--yes")->description("do not prompt");
  add_dry_run(command, "check the machines and show the plan; change nothing");
  command.add_flag("--diff", options->diff,
                   "show how objects and files change; Secrets and private files are masked");
  command.add_flag("--exit-code", options->exit_code,
                   "with --dry-run: exit with 4 if anything would change");
  command.add_flag("--prune", options->prune_all,
                   "remove the nodes and the add-ons that are not in the file");
  command.add_flag("--prune-nodes", options->choices.prune,
                   "only drain, remove and reset such nodes");
  command.add_flag("--prune-addons", options->choices.addons.prune,
                   "only remove such add-ons, and the objects that have left an add-on");
  command
      .add_option("--allow-delete", options->choices.addons.allowed_deletions,
                  "KIND/NAMESPACE/NAME or KIND/NAME of a protected object that may be deleted, "
                  "such as a volume claim; may be repeated")
      ->type_name("OBJECT");
  command.add_flag("--force-conflicts", options->choices.addons.force_conflicts,
                   "also set those fields of add-ons that a controller has changed");
  command.add_option("--replace", options->choices.replace,
                     "node whose machine was reinstalled or is lost: remove it and its etcd member "
                     "first; may be repeated");
  add_switch(command, "--drain-for-patches", options->drains_for_patches,
             "with =false, a kubelet's patch upgrade restarts no pod; default: as in the file");
  command.add_flag("--skip-check", options->skip_check, "do not end with kcluster check");
  add_drain_choices(command, options->choices.drain);
  add_selection(command, *machines, "workers");
  add_team_flags(command, *options);
  add_output(command, session.globals);
  runs(command, session,
       [&session, machines, options] { run_apply(session.globals, *machines, *options); });
}

void add_print_machines(CLI::App& print, Session& session) {
  runs(*print.add_subcommand("machines-defaults", "print an example file for kcluster apply"),
       session, [] { print_data(example_machines_file()); });
  runs(*print.add_subcommand("machines", "print this cluster as a file for kcluster apply"),
       session, [&session] { print_machines(session.globals); });
  runs(
      *print.add_subcommand("schema", "print a JSON Schema of the configuration file, for editors"),
      session, [] { print_data(fmt::format("{}\n", configuration_schema().dump(2))); });
}

}  // namespace kcluster
