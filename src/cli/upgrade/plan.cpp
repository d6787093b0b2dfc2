#include <CLI/App.hpp>

#include "base/error.h"
#include "cli/local_runner.h"
#include "cli/machines/commands.h"
#include "cli/output.h"
#include "cli/upgrade/command.h"
#include "phases/upgrade/diff.h"
#include "phases/upgrade/offers.h"
#include "phases/upgrade/trial.h"

namespace kcluster {
namespace {

void run_plan(const Globals& globals, const UpgradeRequest& options, Upgrader upgrader) {
  LocalRunner runner(globals);
  Ports& ports = runner.ports();
  const bool ready = report_upgrade_offers(options, upgrader, ports);
  if (ready && options.flags.tries_on_copy)
    ports.report.results.push_back(try_upgrade_on_copy(options, runner.ports_for_tools(), runner.stop()));
  if (globals.output == "text")
    print_results(ports.report, globals.output);
  else
    print_object(object_of(ports.report), globals);
  if (!ready)
    throw Error("the cluster is not ready for the upgrade", "fix the problems in the table",
                Exit::preflight);
}

}  // namespace

void add_upgrade_plan(CLI::App& command, Session& session) {
  auto options = std::make_shared<UpgradeRequest>();
  add_upgrade_flags(command, *options, UpgradeCommand::plan);
  const auto machines = add_machines_file(
      command, {"version", "--allow-experimental-upgrades", "--allow-release-candidate-upgrades",
                "--print-config", "--etcd-upgrade", "--ignore-preflight-errors"});
  command.add_flag("--try", options->flags.tries_on_copy,
                   "also start that version's etcd and API server on a copy of the data, and read every object");
  const auto* for_apply = command.add_flag("--for-apply")->group("");
  add_object_output(command, session.globals);
  runs(command, session, [&session, options, machines, for_apply] {
    const auto upgrader = for_apply->count() > 0 ? Upgrader::apply : Upgrader::by_hand;
    if (machines->file.empty()) return run_plan(session.globals, *options, upgrader);
    upgrade_plan_from_file(session.globals, *machines, options->flags);
  });
}

void add_upgrade_diff(CLI::App& command, Session& session) {
  auto options = std::make_shared<UpgradeRequest>();
  add_upgrade_flags(command, *options, UpgradeCommand::diff);
  add_output(command, session.globals);
  runs_workflow(command, session, options, report_upgrade_diff);
}

}  // namespace kcluster
