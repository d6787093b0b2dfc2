#include <CLI/App.hpp>

#include "cli/confirm.h"
#include "cli/local_runner.h"
#include "cli/machines/commands.h"
#include "cli/output.h"
#include "cli/tables.h"
#include "cli/upgrade/command.h"
#include "phases/upgrade/drained.h"
#include "phases/upgrade/fleet_rollback.h"
#include "phases/upgrade/workflow.h"

namespace kcluster {
namespace {

struct RollbackOptions {
  bool yes = false, restore_data = false, restart_kubelet = false;
  std::string crio;
};

void run_rollback(const Globals& globals, const RollbackOptions& options) {
  LocalRunner runner(globals);
  if (options.restart_kubelet)
    restart_installed_kubelet(options.crio, runner);
  else
    roll_back_upgrade(options.restore_data, prompt_unless(options.yes, "--yes", runner), runner);
  print_results(runner.ports().report, globals.output);
}

}  // namespace

void add_upgrade_rollback(CLI::App& command, Session& session) {
  auto options = std::make_shared<RollbackOptions>();
  command.add_flag("-y,--yes", options->yes, "do not prompt");
  command.add_flag("--restore-data", options->restore_data,
                   "also restore etcd's data as saved by the upgrade: every write since then is "
                   "lost; only with a single etcd member");
  command.add_flag("--restart-kubelet", options->restart_kubelet)->group("");  // a step of -f
  command.add_option("--cri-o", options->crio)->group("")->needs("--restart-kubelet");
  command.footer(phase_list<UpgradePlan>(rollback_table()));
  add_output(command, session.globals);
  const auto machines = add_changed_machines(command, {"--yes"}, Hooks::run);
  add_dry_run(command, "with a file: check the machines and show the plan; change nothing")
      ->needs("--file");
  const auto drains = std::make_shared<DrainChoices>();
  for (auto* flag : add_drain_choices(command, *drains)) flag->needs("--file");
  runs(command, session, [&session, options, machines, drains] {
    if (machines->file.empty()) return run_rollback(session.globals, *options);
    run_upkeep(session.globals, *machines, {.yes = options->yes, .changes_version = true},
               std::bind_front(roll_back_cluster, *drains));
  });
}

}  // namespace kcluster
