#include <CLI/App.hpp>
#include <fmt/format.h>

#include "base/error.h"
#include "base/shell.h"
#include "base/text.h"
#include "cli/bare_short_flag.h"
#include "cli/confirm.h"
#include "cli/dry_run_text.h"
#include "cli/machines/commands.h"
#include "cli/local_runner.h"
#include "cli/output.h"
#include "cli/tables.h"
#include "phases/reset/table.h"
#include "phases/reset/workflow.h"

namespace kcluster {
namespace {

void run_reset(const Globals& globals, const ResetOptions& options, const std::string& phase) {
  LocalRunner runner(globals);
  reset_this_node(options, phase, prompt_unless(options.yes, "--yes", runner), runner);
  print_outcome(runner.ports().report, would_change(runner), globals.output);
}

void add_flags(CLI::App& c, ResetOptions& o) {
  auto& f = o.flags;
  c.add_option("--cert-dir", f.cert_dir, "certificate directory; default: /etc/kubernetes/pki");
  c.add_flag("--cleanup-tmp-dir", f.cleanup_tmp_dir, "also delete /etc/kubernetes/tmp");
  c.add_option("--config", f.config, "kubeadm configuration file with a ResetConfiguration");
  c.add_option("--cri-socket", f.cri_socket, "socket of the container runtime; default: detected");
  c.add_flag("--dry-run", f.dry_run, "show what would be done; change nothing");
  c.add_flag("-y,--yes", o.yes, "do not prompt");
  c.add_flag("--force", f.force, "the same as --yes on a node, as in kubeadm");
  c.add_flag("-f", f.force, kShortFlagHelp);
  c.add_option("--ignore-preflight-errors", f.ignore_preflight_errors,
               "checks whose errors become warnings, comma-separated, or \"all\"")
      ->delimiter(',');
  c.add_option("--kubeconfig", o.kubeconfig, "accepted for kubeadm compatibility; has no effect");
  c.add_option("--skip-phases", f.skip_phases, "phases to skip, comma-separated")->delimiter(',');
  c.add_flag("--allow-quorum-loss", o.choices.allow_quorum_loss,
             "continue even if the other etcd members lose their quorum");
  c.add_flag("--clean-network", o.choices.clean_network,
             "also remove the firewall rules, links, routes and CNI files of the pod network");
  c.add_flag("--clean-passwords", o.choices.clean_passwords,
             "also remove the registry and proxy settings with passwords that `apply` has written");
  c.add_flag("--clean-backups", o.choices.clean_backups,
             "remove the backups in /var/lib/kcluster/backups even if etcd does not respond");
}

/// -f means --force here, as in kubeadm. Followed by a file it means --file, and skips no prompt.
void add_reset_of_machines(CLI::App& command, Session& session,
                           const std::shared_ptr<ResetOptions>& options) {
  const auto machines = add_changed_machines(
      command, {"--yes", "--force", "-f", "--clean-network", "--clean-passwords"});
  auto* file = command.get_option("--file");
  auto* word = command.add_option("machines", machines->file, "after -f: the same as --file");
  for (auto* local : file->get_excludes()) word->excludes(local);
  command.get_subcommand("phase")->excludes(file)->excludes(word);
  runs(command, session, [&session, &command, options, machines, word] {
    const bool has_short_flag = command.count("-f") > 0;
    const bool takes_file = has_short_flag || command.count("--force") > 0;
    if (word->count() > 0 && (!takes_file || machines->file.empty()))
      throw Error("kcluster reset has no argument " + shell_quoted(word->as<std::string>()),
                  "to reset one node, run `kcluster reset` on that node; to reset all machines of "
                  "a file, run `kcluster reset --file FILE`",
                  Exit::usage);
    if (machines->file.empty() && has_short_flag) refuse_bare_short_flag("reset", session.globals);
    if (machines->file.empty()) return run_reset(session.globals, *options, "");
    reset_all_machines(session.globals, *machines, options->choices, options->yes);
  });
}

}  // namespace

void add_reset(CLI::App& command, Session& session) {
  auto options = std::make_shared<ResetOptions>();
  add_table_command(
      command, session,
      {phase_list<ResetPlan>(reset_table()), [options](CLI::App& c) { add_flags(c, *options); },
       [&session, options](const auto& words) {
         run_reset(session.globals, *options, join(words, "/"));
       }});
  add_reset_of_machines(command, session, options);
}

}  // namespace kcluster
