#include <CLI/App.hpp>

#include "base/text.h"
#include "cli/confirm.h"
#include "cli/drain_help.h"
#include "cli/dry_run_text.h"
#include "cli/local_runner.h"
#include "cli/output.h"
#include "cli/tables.h"
#include "cli/upgrade/command.h"
#include "phases/upgrade/workflow.h"

namespace kcluster {
namespace {

struct Options : UpgradeRequest {
  bool yes = false;
};

/// `phase NAME [CHILD] [VERSION]`: the version is told from a name by what it looks like.
void take_phase(std::vector<std::string> words, Options& options) {
  auto& version = options.flags.version;
  const bool versioned = options.which == UpgradeCommand::apply && words.size() > 1 && !version &&
                         Version::parse(words.back());
  if (versioned) {
    version = words.back();
    words.pop_back();
  }
  options.phase = join(words, "/");
}

void run_upgrade_apply(const Globals& globals, const Options& options) {
  LocalRunner runner(globals);
  runner.vouch_for_node();
  upgrade_this_node(options, prompt_unless(options.yes, "--yes", runner), runner);
  print_outcome(runner.ports().report, would_change(runner), globals.output);
}

void add_drain_flags(CLI::App& command, DrainOptions& drain) {
  command.add_flag("--drain", drain.wanted,
                   "drain the node first; afterwards restart the kubelet if a new one is "
                   "installed, wait until the node is ready and uncordon it");
  command.add_option("--drain-timeout", drain.timeout,
                     "with --drain: timeout for draining the node (default 5m)");
  command.add_flag("--already-drained", drain.is_done)->group("");
  const std::string with_drain = "with --drain: ";
  command.add_option("--workload-timeout", drain.workload_timeout,
                     with_drain + kWorkloadTimeoutHelp);
  command.add_flag("--force", drain.force, with_drain + kForceDrainHelp);
  command.add_option("--cri-o", drain.crio,
                     with_drain + "install this minor version of CRI-O, such as 1.36, while the "
                                  "kubelet and all pods are stopped");
}

void add_flags(CLI::App& command, Options& options, UpgradeCommand which) {
  add_upgrade_flags(command, options, which);
  command.add_flag("--defer-addons", options.defers_addons)->group("");  // a step of apply
  if (options.which == UpgradeCommand::apply)
    command.add_flag("-y,--yes", options.yes, "do not prompt");
  else if (command.get_name() != "phase")
    add_drain_flags(command, options.drain);
}

void add(CLI::App& command, Session& session, UpgradeCommand which) {
  auto options = std::make_shared<Options>();
  const bool apply = which == UpgradeCommand::apply;
  add_table_command(
      command, session,
      {phase_list<UpgradePlan>(upgrade_table()),
       [options, which](CLI::App& c) { add_flags(c, *options, which); },
       [&session, options](const auto& words) {
         take_phase(words, *options);
         run_upgrade_apply(session.globals, *options);
       },
       apply ? "the phase, then its part, then the version" : "the phase, then its part",
       apply ? 3 : 2});
}

}  // namespace

void add_upgrade_apply(CLI::App& command, Session& session) {
  add(command, session, UpgradeCommand::apply);
}

void add_upgrade_node(CLI::App& command, Session& session) {
  add(command, session, UpgradeCommand::node);
}

}  // namespace kcluster
