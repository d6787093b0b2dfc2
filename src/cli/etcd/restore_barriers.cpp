#include <CLI/App.hpp>

#include "cli/etcd/seal_source.h"
#include "cli/etcd/snapshot.h"
#include "cli/local_runner.h"
#include "cli/output.h"
#include "phases/restore/members.h"

namespace kcluster {
namespace {

struct Barrier {
  const char *name, *summary;
  void (*run)(const BarrierOptions&, Runner&);
  enum class Takes { plan, file } takes = Takes::plan;
};
constexpr Barrier kBarriers[] = {
    {"stop", "multi-member restore, step 1: stop this node's control plane", stop_member},
    {"build", "multi-member restore, step 2: build this node's data", build_member,
     Barrier::Takes::file},
    {"start", "multi-member restore, step 3: start this node's control plane", start_member},
};

void run_step(const Barrier& step, const BarrierOptions& options, const Globals& globals) {
  LocalRunner runner(globals);
  step.run(options, runner);
  print_results(runner.ports().report, globals.output);
}

}  // namespace

// Hidden, since only the `apply` at the end of a restore from a file resumes them.
CLI::Option* add_suspend_webhooks(CLI::App& command, RestoreChoices& choices) {
  return command.add_flag("--suspend-webhooks", choices.suspend_webhooks)->group("");
}

void add_restore_barriers(CLI::App& restore, Session& session) {
  for (const auto& row : kBarriers) {
    auto options = std::make_shared<BarrierOptions>();
    auto* command = restore.add_subcommand(row.name, row.summary);
    command->fallthrough(false);
    command
        ->add_option("--plan", options->plan_file,
                     "restore file created by `kcluster etcd restore plan`")
        ->required();
    if (row.takes == Barrier::Takes::file) {
      command->add_option("file", options->backup.file, "the backup that the plan was created for");
      add_backup_choice(*command, options->backup);
      command
          ->add_option("--receipt", options->receipts,
                       "receipt that `stop` printed on another node")
          ->delimiter(',');
      command->add_option("--destroyed", options->choices.without, "members that are lost for good")
          ->delimiter(',');
      auto* undo =
          command->add_flag("--undo", options->undo, "revert to the data from before the restore");
      command
          ->add_flag("--discard-writes", options->choices.discard_writes,
                     "with --undo: discard everything written since the restore")
          ->needs(undo);
    }
    if (row.run == start_member) {
      command->add_flag("--keep-tokens", options->choices.keep_tokens,
                        "keep bootstrap tokens restored from the backup");
      add_suspend_webhooks(*command, options->choices);
    }
    add_output(*command, session.globals);
    runs(*command, session,
         [&session, &row, options] { run_step(row, *options, session.globals); });
  }
}

}  // namespace kcluster
