#include "cli/etcd/backup.h"

#include <CLI/App.hpp>

#include "base/error.h"
#include "cli/dry_run_text.h"
#include "cli/local_runner.h"
#include "cli/machines/commands.h"
#include "cli/output.h"
#include "phases/etcd/backup_timer.h"
#include "phases/timer_unit.h"

namespace kcluster {
namespace {

void check(const BackupOptions& options) {
  const bool has_source = !options.seal.key_file.empty() || options.seal.passphrase_fd >= 0;
  if (has_source && !options.encrypt)
    throw Error("a key file or passphrase was given without --encrypt", "add --encrypt",
                Exit::usage);
  if (options.encrypt && options.snapshot_only)
    throw Error("a plain snapshot cannot be encrypted", "remove --snapshot-only", Exit::usage);
}

void change_timer(const Globals& globals, const BackupOptions& options) {
  LocalRunner runner(globals);
  auto& ports = runner.ports();
  runner.lock_node();
  if (options.install_timer)
    install_backup_timer(options, options.seal.key_file, options.schedule, ports);
  else
    remove_timer(etcd_backup_timer, ports.files, ports.system);
  print_outcome(ports.report, would_change(runner), globals.output);
}

void run_backup(const Globals& globals, const BackupOptions& options) {
  if (options.install_timer || options.remove_timer) return change_timer(globals, options);
  LocalRunner runner(globals);
  const auto read_key = [&] {
    return read_seal_source(options.seal, Ask::twice, runner.ports().files, runner.stop());
  };
  take_backup(options, read_key, runner);
  print_results(runner.ports().report, globals.output);
}

}  // namespace

void add_etcd_backup(CLI::App& etcd, Session& session) {
  auto options = std::make_shared<BackupOptions>();
  auto* command = etcd.add_subcommand(
      "backup", "back up etcd's data, keys and configuration to one verified file");
  command->fallthrough();
  command->add_option(
      "place", options->place,
      "file, or directory for a file named after the time; default: the current directory");
  command->add_flag("--snapshot-only", options->snapshot_only,
                    "save only a plain snapshot, as etcdutl does");
  command->add_flag("--encrypt", options->encrypt,
                    "encrypt the backup with a passphrase or a key file");
  add_seal_options(*command, options->seal);
  command->add_option("--keep", options->keep, "keep only the newest N backups")
      ->check(CLI::PositiveNumber);
  auto* install = command->add_flag("--install-timer", options->install_timer,
                                    "install a systemd timer that takes such backups");
  command
      ->add_option("--schedule", options->schedule,
                   "timer schedule in systemd.time(7) format; default: daily")
      ->needs(install);
  command->add_flag("--remove-timer", options->remove_timer, "remove the timer")->excludes(install);
  add_etcd_access(*command, options->access);
  add_dry_run(*command, "show what would be saved; save nothing");
  add_output(*command, session.globals);
  const auto machines = add_machines_file(*command, {"place", "--snapshot-only", "--encrypt",
                                                     "--key-file", "--passphrase-fd", "--keep"});
  runs(*command, session, [&session, options, machines] {
    check(*options);
    if (!machines->file.empty()) return back_up_from_machines(session.globals, *machines, *options);
    run_backup(session.globals, *options);
  });
}

}  // namespace kcluster
