#include <CLI/App.hpp>

#include "base/error.h"
#include "cli/confirm.h"
#include "cli/dry_run_text.h"
#include "cli/etcd/seal_source.h"
#include "cli/etcd/snapshot.h"
#include "cli/local_runner.h"
#include "cli/output.h"
#include "cli/tables.h"
#include "phases/restore/workflow.h"

namespace kcluster {
namespace {

struct RestoreFlags : RestoreOptions {
  bool force = false;
};

void run_restore(const Globals& globals, const RestoreFlags& options) {
  if (options.undo && !options.backup.file.empty())
    throw Error("--undo takes no file", "remove one of them", Exit::usage);
  if (!options.undo && options.backup.file.empty())
    throw Error("no backup specified", "kcluster etcd restore FILE", Exit::usage);
  LocalRunner runner(globals);
  const auto& report = runner.ports().report;
  if (options.undo) {
    undo_restore(options, runner);
    return print_outcome(report, would_change(runner), globals.output);
  }
  const auto show = [&] { print_results(report, globals.output); };
  if (options.pki) return restore_with_pki(options, runner, show);
  restore_here(options, prompt_unless(options.force, "--force", runner), runner);
  show();
}

void add_pki(CLI::App& command, RestoreFlags& options) {
  auto* pki =
      command.add_flag("--pki", options.pki,
                       "restore keys and configuration as well, to a machine without a cluster");
  command
      .add_option("--config", options.node_config,
                  "with --pki: file with this node's InitConfiguration")
      ->needs(pki);
  command.add_option("--node-name", options.node_name, "with --pki: name of this node")->needs(pki);
  command
      .add_option("--ignore-preflight-errors", options.ignore_preflight_errors,
                  "with --pki: checks whose errors become warnings, comma-separated")
      ->delimiter(',')
      ->needs(pki);
}

}  // namespace

void add_etcd_restore(CLI::App& etcd, Session& session) {
  auto options = std::make_shared<RestoreFlags>();
  auto* command = etcd.add_subcommand("restore", "restore the cluster from a backup");
  command->fallthrough();
  command->add_option("file", options->backup.file, "backup archive or snapshot");
  add_backup_choice(*command, options->backup);
  auto& choices = options->choices;
  command->add_flag("--undo", options->undo, "revert to the data from before the restore");
  command->add_flag("--discard-writes", choices.discard_writes,
                    "with --undo: discard everything written since the restore");
  command
      ->add_option("--destroyed", choices.without,
                   "other members that are lost for good, comma-separated")
      ->delimiter(',');
  command
      ->add_option("--bump-revision", choices.bump,
                   "added to etcd's revision so that watch caches notice the restore; 0: nothing; "
                   "default: enough to exceed every earlier revision")
      ->check(CLI::NonNegativeNumber);
  command->add_flag("--another-cluster", choices.another_cluster,
                    "accept a backup from another cluster");
  command->add_flag("--keep-tokens", choices.keep_tokens,
                    "keep bootstrap tokens restored from the backup");
  add_pki(*command, *options);
  command->add_flag("-f,--force", options->force, "do not prompt");
  auto* dry_run = add_dry_run(*command);
  command->footer(phase_list<EtcdRestorePlan>(restore_table()));
  add_output(*command, session.globals);
  add_restore_plan(*command, session);
  add_restore_barriers(*command, session);
  for (auto* step : command->get_subcommands({})) step->excludes(dry_run);  // they have no dry run
  runs(*command, session, [&session, options] { run_restore(session.globals, *options); });
}

}  // namespace kcluster
