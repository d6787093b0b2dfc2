#include "base/shell.h"
#include "cli/etcd/backup.h"

#include <unistd.h>

#include <CLI/App.hpp>

#include "base/error.h"
#include "cli/dry_run_text.h"
#include "cli/local_runner.h"
#include "cli/machines/commands.h"
#include "cli/machines/driver.h"
#include "cli/output.h"
#include "cli/terminal.h"
#include "config/duration.h"
#include "host/fault.h"
#include "host/fd.h"
#include "node/timer_unit.h"
#include "phases/backup/backup_list.h"
#include "phases/backup/backup_timer.h"
#include "phases/backup/control_plane_backups.h"
#include "phases/backup/remote_backup.h"
#include "phases/etcd/commands.h"

namespace kcluster {
namespace {

void settle_encryption(BackupOptions& options) {
  const auto& seal = options.seal;
  const bool has_source = !seal.key_file.empty() || seal.passphrase_fd >= 0;
  options.encrypt |= !seal.public_key.empty() || (options.leaves_machine() && !options.no_encrypt);
  if (has_source && !options.encrypt)
    throw Error("a key file or passphrase was given without --encrypt", "add --encrypt",
                Exit::usage);
  if (options.encrypt && options.snapshot_only)
    throw Error("a plain snapshot cannot be encrypted",
                options.leaves_machine() ? "remove --snapshot-only, or add --no-encrypt"
                                         : "remove --snapshot-only",
                Exit::usage);
}

void require_free_output(const Globals& globals) {
  if (::isatty(STDOUT_FILENO) != 0 || globals.output != "text")
    throw Error("the backup needs standard output for itself",
                "redirect it to a file or a pipe, and leave out --output", Exit::usage);
}

void write_out(std::string_view piece) {
  naming("write to", "standard output", [&] { write_all(STDOUT_FILENO, piece); });
}

void change_timer(const Globals& globals, const BackupOptions& options) {
  LocalRunner runner(globals);
  auto& ports = runner.ports();
  const auto& seal = options.seal;
  const BackupKeyFile key{seal.key_file + seal.public_key, !seal.public_key.empty()};
  if (key.is_public) read_backup_key(options, runner);
  runner.lock_node();
  if (options.install_timer)
    install_backup_timer(options, key, options.schedule, runner);
  else
    remove_backup_timer(ports);
  print_outcome(ports.report, would_change(runner), globals.output);
}

void run_backup(const Globals& globals, BackupOptions options) {
  settle_backup_options(options, globals);
  if (options.install_timer || options.remove_timer) return change_timer(globals, options);
  LocalRunner runner(globals);
  (options.changes_only ? save_changes : take_backup)(
      options, [&] { return read_backup_key(options, runner); }, runner);
  print_backup_results(options, runner.ports().report, globals);
}

void add_encryption_flags(CLI::App& command, BackupOptions& options) {
  command.add_flag("--encrypt", options.encrypt,
                   "encrypt the backup with a passphrase or a key; the default for s3:// and -");
  add_seal_options(command, options.seal);
  command
      .add_option("--public-key", options.seal.public_key,
                  "encrypt for the X25519 public key or the age recipients in this file")
      ->excludes("--key-file", "--passphrase-fd");
  command
      .add_flag("--no-encrypt", options.no_encrypt, "let the backup leave this machine unencrypted")
      ->excludes("--encrypt", "--public-key");
}

void add_backup_timer_flags(CLI::App& command, BackupOptions& options) {
  auto* install = command.add_flag("--install-timer", options.install_timer,
                                   "install a systemd timer that takes such backups");
  command
      .add_option("--schedule", options.schedule,
                  "timer schedule in systemd.time(7) format; default: daily")
      ->needs(install);
  command.add_flag("--remove-timer", options.remove_timer, "remove the timer")->excludes(install);
  command
      .add_flag("--keep-changes", options.keeps_changes,
                "let etcd's changes be saved beside the backup; a timer then does so every minute")
      ->excludes("--snapshot-only");
  command
      .add_flag("--changes-only", options.changes_only,
                "save only what has changed since the last time; that timer sets this")
      ->excludes("--snapshot-only", install);
  command.add_option(
      "--once-per", options.once_per,
      "skip the backup if the bucket already has one from this period of the schedule; the timer sets this");
}

}  // namespace

void settle_backup_options(BackupOptions& options, const Globals& globals) {
  settle_encryption(options);
  if (const auto span = parse_retention(options.keep_for))
    options.retention.keep_for = *span;
  else if (!options.keep_for.empty())
    throw Error("invalid duration \"" + options.keep_for + "\" in --keep-for",
                "use one such as 30d or 72h", Exit::usage);
  if (!options.once_per.empty() && !is_s3_url(options.place))
    throw Error("--once-per is only for backups to a bucket", "remove it", Exit::usage);
  options.key_file = options.seal.key_file + options.seal.public_key;
  options.keeps_changes |= options.changes_only;
  if (options.keeps_changes && options.encrypt && options.key_file.empty())
    throw Error("changes cannot be encrypted with a passphrase", "use --key-file or --public-key",
                Exit::usage);
  if (options.place != "-") return;
  require_free_output(globals);
  options.write_out = write_out;
}

SealSource read_backup_key(const BackupOptions& options, Runner& runner) {
  const auto* remedy = options.leaves_machine()
                           ? "a backup that leaves this machine is encrypted: use --key-file, "
                             "--public-key or --passphrase-fd, or add --no-encrypt"
                           : nullptr;
  auto source =
      read_seal_source(options.seal, Ask::twice, runner.observed().files, runner.stop(), remedy);
  if (!is_public_key(source.secret.reveal())) return source;
  throw Error(options.seal.key_file + " is a public key, not a secret key",
              "specify it with --public-key", Exit::usage);
}

void print_backup_results(const BackupOptions& options, const Report& report,
                          const Globals& globals) {
  if (options.place != "-") return print_results(report, globals.output);
  for (const auto& result : report.results) print_text(result.words, stderr);
}

void add_etcd_backup(CLI::App& etcd, Session& session) {
  auto options = std::make_shared<BackupOptions>();
  auto* command = etcd.add_subcommand(
      "backup", "back up etcd's data, keys and configuration to one verified file");
  command->fallthrough();
  const auto* place =
      command->add_option("place", options->place,
                          "file; directory or s3://BUCKET/PREFIX for a file named after the time; "
                          "- for standard output; "
                          "default: the current directory, with -f the file's backup.destination");
  command->add_flag("--snapshot-only", options->snapshot_only,
                    "save only a plain snapshot, as etcdutl does");
  add_encryption_flags(*command, *options);
  command
      ->add_option("--keep", options->retention.keep,
                   "keep the newest N backups, and remove older ones")
      ->check(CLI::PositiveNumber);
  command->add_option("--keep-for", options->keep_for,
                      "keep backups for this long, such as 30d; with --keep, either keeps one");
  command->add_flag("--drill", options->drill, "test the backup, as kcluster etcd drill does");
  add_backup_timer_flags(*command, *options);
  add_etcd_access(*command, options->access);
  add_dry_run(*command, "show what would be saved; save nothing");
  command->get_option("--changes-only")->excludes("--dry-run");
  add_output(*command, session.globals);
  const auto machines = add_changed_machines(
      *command, {"place", "--snapshot-only", "--encrypt", "--no-encrypt", "--key-file",
                 "--public-key", "--passphrase-fd", "--keep", "--keep-for", "--drill"});
  add_store_options(*command, options->store);
  runs(*command, session, [&session, options, machines, place] {
    if (machines->file.empty()) return run_backup(session.globals, *options);
    if (place->count() == 0) options->place.clear();
    back_up_from_machines(session.globals, *machines, *options);
  });
}

void add_etcd_backups(CLI::App& etcd, Session& session) {
  const auto choice = std::make_shared<BackupChoice>();
  auto& command = *etcd.add_subcommand("backups", "list the backups in a directory or a bucket");
  command.fallthrough();
  command.add_option(
      "location", choice->file,
      "directory or s3://BUCKET/PREFIX; default: this node's scheduled backups, or with -f the "
      "file's backup.destination");
  add_output(command, session.globals);
  auto* machines =
      command.add_option("-f,--file")->description("take the store's settings from this file");
  add_store_options(command, choice->store);
  runs_workflow(command, session, choice, [machines](BackupChoice chosen, Runner& runner) {
    if (machines->count() > 0)
      use_store_of(read_machines_file(machines->as<std::string>(), runner.observed()), chosen.file,
                   chosen.store);
    else
      use_own_backups(runner.observed().files, chosen.file);
    if (chosen.file.empty())
      throw Error("the file has no backup.destination",
                  "to list those on the control planes' disks: kcluster exec -f " +
                      shell_word(machines->as<std::string>()) +
                      " --only control-plane -- kcluster etcd backups",
                  Exit::usage);
    report_backups(chosen.file, chosen.store, runner);
  });
}

void add_etcd_decrypt(CLI::App& etcd, Session& session) {
  const auto choice = std::make_shared<BackupChoice>();
  auto& command = *etcd.add_subcommand("decrypt", "write a backup as a plain archive, for tar");
  command.fallthrough();
  const auto chosen = add_backup_argument(command, *choice);
  const auto target = std::make_shared<std::string>();
  command.add_option("--to", *target, "the new file, or - for standard output")->required();
  add_output(command, session.globals);
  runs_workflow(command, session, target,
                [&session, choice, chosen](const std::string& to, Runner& runner) {
                  if (to == "-") require_free_output(session.globals);
                  decrypt_backup(chosen(runner), to, write_out, runner);
                });
}

}  // namespace kcluster
