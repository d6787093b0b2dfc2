#include <CLI/App.hpp>

#include "base/attempt.h"
#include "base/error.h"
#include "base/file_names.h"
#include "base/shell.h"
#include "cli/bare_short_flag.h"
#include "cli/confirm.h"
#include "cli/dry_run_text.h"
#include "cli/etcd/seal_source.h"
#include "cli/etcd/snapshot.h"
#include "cli/local_runner.h"
#include "cli/machines/commands.h"
#include "cli/output.h"
#include "cli/tables.h"
#include "config/machines.h"
#include "host/real_files.h"
#include "node/reach.h"
#include "node/read_configuration.h"
#include "phases/apply/workflow.h"
#include "phases/recovery/restore.h"
#include "phases/restore/survivor.h"
#include "phases/restore/workflow.h"

namespace kcluster {
namespace {

struct RestoreFlags : RestoreOptions {
  bool force = false, yes = false, from_member = false, prune = false, skip_check = false;
  bool rehearsal = false, start_workloads = false;
  std::string after_file;  ///< the second argument
};

void check_source(const RestoreFlags& options) {
  if ((options.undo || options.from_member) && !options.backup.file.empty())
    throw Error(std::string(options.undo ? "--undo" : "--from-member") + " takes no file",
                "remove one of them", Exit::usage);
}

bool is_machines_file(const std::string& name, const Files& files) {
  // Under the name /dev/stdin, reading it would consume the beginning of a backup.
  const auto path = files.resolved(absolute(name));
  const auto stat = files.look(path);
  return stat && stat->kind == Stat::Kind::file &&
         has_machines(read_configuration(path.string(), files), name);
}

/// -f alone is --force. With a Machines file it is --file, and skips no
/// prompt.
void find_machines_file(RestoreFlags& options, MachinesOptions& machines, const Globals& globals) {
  auto &first = options.backup.file, &second = options.after_file;
  const auto has_machines_in = [&](const std::string& name) {
    if (name.empty() || !machines.file.empty()) return false;
    // After -f, the name is enough, so that a file with mistakes is recognized too.
    if (options.force && has_yaml_extension(name)) return true;
    return attempt([&] { return is_machines_file(name, RealFiles(globals.rootfs)); }).value == true;
  };
  if (has_machines_in(second)) std::swap(first, second);
  if (has_machines_in(first)) {
    if (!options.force)
      throw Error(first + " is a Machines file, not a backup",
                  "did you mean `--file " + shell_word(first) + "`?", Exit::usage);
    machines.file = std::exchange(first, std::exchange(second, ""));
    options.force = false;
  }
  if (!options.after_file.empty())
    throw Error("more than one backup specified", "kcluster etcd restore [--file FILE] BACKUP",
                Exit::usage);
  if (machines.file.empty() ? options.prune || options.skip_check : options.pki)
    throw Error(options.pki ? "--pki is for one machine; with a file, new machines need no flag"
                            : "--prune and --skip-check need --file FILE",
                "remove it", Exit::usage);
}

void run_restore(const Globals& globals, const RestoreFlags& options) {
  if (!options.undo && !options.from_member && options.backup.file.empty())
    throw Error("no backup specified",
                "kcluster etcd restore FILE; `kcluster etcd backups` lists this node's",
                Exit::usage);
  LocalRunner runner(globals);
  runner.vouch_for_node();
  const auto& report = runner.ports().report;
  if (options.undo) {
    undo_restore(options, runner);
    return print_outcome(report, would_change(runner), globals.output);
  }
  const auto show = [&] { print_results(report, globals.output); };
  if (options.pki) return restore_with_pki(options, runner, show);
  const auto confirm = prompt_unless(options.force || options.yes, "--yes", runner);
  options.from_member ? restore_from_member(options, confirm, runner)
                      : restore_here(options, confirm, runner);
  show();
}

void add_restore_choices(CLI::App& command, RestoreChoices& choices) {
  command.add_flag("--discard-writes", choices.discard_writes,
                   "discard everything written since the last restore: with --undo, or to begin "
                   "again when its last step has failed");
  command
      .add_option("--destroyed", choices.without,
                  "other members that are lost for good, comma-separated")
      ->delimiter(',');
  command
      .add_option("--bump-revision", choices.bump,
                  "added to etcd's revision so that watch caches notice the restore; 0: nothing; "
                  "default: enough to exceed every earlier revision")
      ->check(CLI::NonNegativeNumber);
  command.add_flag("--another-cluster", choices.another_cluster,
                   "accept a backup from another cluster");
  command.add_flag("--keep-tokens", choices.keep_tokens,
                   "keep bootstrap tokens restored from the backup");
}

void add_rehearsal(CLI::App& command, RestoreFlags& options) {
  auto* rehearsal = command.add_flag(
      "--rehearsal", options.rehearsal,
      "with a file of spare machines: restore a copy that leaves the running cluster alone");
  for (const auto* other : {"--undo", "--from-member", "--destroyed", "--virtual-ip"})
    rehearsal->excludes(other);
  command
      .add_flag("--start-workloads", options.start_workloads,
                "with --rehearsal: start the workloads too, with the original's credentials")
      ->needs(rehearsal);
}

void settle_rehearsal(RestoreFlags& options, const MachinesOptions& machines) {
  if (!options.rehearsal) return;
  if (machines.file.empty() && !options.pki)
    throw Error("a rehearsal needs a file with spare machines",
                "kcluster etcd restore --file spare.yaml --rehearsal; to test only a backup: kcluster "
                "etcd drill",
                Exit::usage);
  options.choices.rehearsal =
      options.start_workloads ? Rehearsal::workloads_started : Rehearsal::workloads_held;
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
  command
      .add_option("--control-plane-endpoint", options.endpoint,
                  "with --pki: the cluster's endpoint, if it has changed")
      ->needs(pki);
  command
      .add_option("--virtual-ip", options.virtual_ip,
                  "with --pki: the cluster's virtual IP, if it has one")
      ->needs(pki)
      ->excludes("--control-plane-endpoint");
  command
      .add_option("--plan", options.plan_file,
                  "with --pki: restore file that names several new control planes, which start "
                  "together")
      ->needs(pki)
      ->excludes("--bump-revision");  // the file has it
  add_suspend_webhooks(command, options.choices)->needs(pki);
  command
      .add_flag("--from-member", options.from_member,
                "after etcd has lost its quorum: go on with the data of a member that is left")
      ->excludes(pki)
      ->excludes("--undo");
}

std::shared_ptr<MachinesOptions> add_restore_of_machines(CLI::App& command, RestoreFlags& options) {
  command.add_flag("-y,--yes", options.yes, "do not prompt");
  // The parser takes the file after -f for the first argument. To users it is the flag's value.
  command.add_option("backup-after-file", options.after_file)->group("");
  command.add_flag("--prune", options.prune, "with a file: remove nodes that are not in it");
  command.add_flag("--skip-check", options.skip_check,
                   "with a file: do not end with kcluster check");
  std::vector<std::string> all;
  for (const auto* option : command.get_options()) all.push_back(option->get_name());
  return add_changed_machines(command, all, Hooks::run);
}

}  // namespace

void add_etcd_restore(CLI::App& etcd, Session& session) {
  auto options = std::make_shared<RestoreFlags>();
  auto* command = etcd.add_subcommand("restore", "restore the cluster from a backup");
  command->fallthrough();
  command->add_option("backup", options->backup.file,
                      std::string(kBackupHelp) + "; default with a file: its backup.destination, else the newest one on "
                          "the control planes");
  const auto seal = add_backup_choice(*command, options->backup);
  command->add_flag("--undo", options->undo, "revert to the data from before the restore");
  add_restore_choices(*command, options->choices);
  add_pki(*command, *options);
  command->get_option("--at")->excludes("--undo", "--from-member");
  add_rehearsal(*command, *options);
  command->add_flag("--force", options->force, "the same as --yes");
  const auto* short_flag = command->add_flag("-f", options->force, kShortFlagHelp);
  auto* dry_run = add_dry_run(*command);
  command->footer(phase_list<EtcdRestorePlan>(restore_table()));
  add_output(*command, session.globals);
  const auto machines = add_restore_of_machines(*command, *options);
  add_restore_plan(*command, session);
  add_restore_barriers(*command, session);
  for (auto* step : command->get_subcommands({}))
    step->excludes(dry_run)->excludes(command->get_option("--file"));
  runs(*command, session, [&globals = session.globals, options, machines, seal, short_flag] {
    find_machines_file(*options, *machines, globals);
    if (machines->file.empty() && short_flag->count() > 0)
      refuse_bare_short_flag("etcd restore", globals);
    check_source(*options);
    settle_rehearsal(*options, *machines);
    if (machines->file.empty()) return run_restore(globals, *options);
    const ApplyRequest apply{.choices = {.prune = options->prune},
                             .skip_check = options->skip_check};
    restore_from_file(globals, *machines,
                      {static_cast<const RestoreOptions&>(*options), options->from_member, apply},
                      seal->key_file, options->yes || options->force);
  });
}

}  // namespace kcluster
