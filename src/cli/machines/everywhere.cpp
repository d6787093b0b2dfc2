#include <CLI/App.hpp>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/confirm.h"
#include "cli/etcd/backup.h"
#include "cli/etcd/seal_source.h"
#include "cli/machines/board.h"
#include "cli/machines/commands.h"
#include "cli/machines/driver.h"
#include "cli/output.h"
#include "cli/session.h"
#include "cli/watch.h"
#include "node/access_keeper.h"
#include "node/reach.h"
#include "phases/backup/remote_backup.h"
#include "phases/overview/fleet.h"

namespace kcluster {
namespace {

void print_overview(const Report& report, const Globals& globals) {
  if (globals.output == "text" || globals.output == "table")
    print_results(report, "text");
  else
    print_object(object_of(report), globals);
  std::fflush(stdout);
}

void show(const Overview& overview, const Globals& globals, const Driver& driver) {
  print_overview(overview.report, globals);
  driver.require_no_failure();
  if (overview.error) throw Error(*overview.error);
}

void exec_on_machines(const Globals& globals, const MachinesOptions& options,
                      std::vector<std::string> argv) {
  Driver driver(globals, options);
  std::erase_if(driver.file.machines,
                [&](const MachineSpec& each) { return driver.left_out.contains(each.name); });
  const auto& ports = driver.runner.observed();
  const HistoryEntry run{.command = "kcluster exec",
                         .started = ports.clock.now(),
                         .by = user_and_host(ports),
                         .changes = {"ran " + argv.front()}};  // arguments may be secrets
  show(exec_overview(std::move(argv), run, driver.file, driver.fleet), globals, driver);
}

/// Also for a directory of this computer, unless it is a plain snapshot, which has no CA keys.
void use_key_of(const BackupSchedule& own, const Files& files, BackupOptions& backup) {
  auto& key = backup.seal;
  if (backup.no_encrypt || !key.key_file.empty() || !key.public_key.empty() ||
      key.passphrase_fd >= 0 || (backup.snapshot_only && !backup.leaves_machine()))
    return;
  try {
    check_backup_keys(own, files);
  } catch (Error& error) {
    error.remedy += "; for a backup that is not encrypted, add --no-encrypt";
    throw;
  }
  key = own.public_key.empty() ? SealOptions{own.key_file}
                               : SealOptions{.public_key = own.public_key};
  backup.encrypt |= own.encrypts();
  backup.no_encrypt = !backup.encrypt && backup.place == own.destination;
}

}  // namespace

void status_of_machines(const Globals& globals, const MachinesOptions& options, bool watch,
                        void (*judge)(const ClusterVerdict&)) {
  Driver driver(globals, options);
  const auto look = [&] {
    return status_overview(options.file, driver.file, driver.fleet, driver.runner);
  };
  if (watch)
    return watch_report([&] { return look().report; }, globals.output, driver.runner.stop());
  const auto overview = look();
  if (judge == nullptr) return show(overview, globals, driver);
  print_overview(overview.report, globals);
  judge(overview.verdict.value());
}

void audit_machines(const Globals& globals, const MachinesOptions& options, AuditShown shown,
                    const std::string& fail_on) {
  Driver driver(globals, options);
  show(audit_overview(shown, fail_on, driver.file, driver.fleet), globals, driver);
}

void config_diff_of_machines(const Globals& globals, const MachinesOptions& options) {
  Driver driver(globals, options);
  show(drift_overview(driver.file, driver.fleet), globals, driver);
}

void history_of_machines(const Globals& globals, const MachinesOptions& options) {
  Driver driver(globals, options);
  show(history_overview(driver.file, driver.fleet), globals, driver);
}

void doctor_on_machines(const Globals& globals, const MachinesOptions& options) {
  Driver driver(globals, options);
  show(doctor_overview(driver.file, driver.fleet, driver.runner), globals, driver);
}

void expiration_on_machines(const Globals& globals, const MachinesOptions& options,
                            std::optional<unsigned> warn_days) {
  Driver driver(globals, options);
  auto overview = expiration_overview(warn_days, driver.file, driver.fleet);
  add_saved_kubeconfigs(warn_days, driver.file, driver.fleet, driver.runner.observed(), overview);
  show(overview, globals, driver);
}

void back_up_from_machines(const Globals& globals, const MachinesOptions& options,
                           BackupOptions backup) {
  Driver driver(globals, options);
  auto& ports = driver.runner.observed();
  const auto& key = backup.seal;
  use_store_of(driver.file, backup.place, backup.store);
  if (backup.place.empty()) backup.place = ".";
  if (driver.file.backup) use_key_of(*driver.file.backup, ports.files, backup);
  backup.drill |= driver.file.backup && driver.file.backup->drill;
  settle_backup_options(backup, globals);
  if (driver.runner.dry_run()) {
    const BackupDestination opened(backup, driver.runner);  // it refuses what the run would refuse
    try_backup_remotely(backup.place, driver.file, driver.fleet, ports.report);
    return print_results(ports.report, globals.output);
  }
  const auto seal = backup.encrypt ? read_backup_key(backup, driver.runner) : SealSource();
  const bool is_public = !key.public_key.empty();
  const auto input =
      is_public ? Secret(ports.files.read(absolute(key.public_key)).value()) : seal.secret.clone();
  const auto* flag = is_public              ? "--public-key=input"
                     : key.key_file.empty() ? "--passphrase-fd=0"
                                            : "--key-file=input";
  back_up_remotely({backup, seal, flag, input}, driver.file, driver.executor);
  driver.board.close();
  print_backup_results(backup, ports.report, globals);
}

void reset_all_machines(const Globals& globals, const MachinesOptions& options,
                        const ResetChoices& choices, bool yes) {
  Driver driver(globals, options, yes);
  Overview overview;
  driver.locked([&] { overview = reset_all(choices, driver.file, driver.executor); });
  show(overview, globals, driver);
}

void add_exec(CLI::App& command, Session& session) {
  const auto machines = add_machines_file(command);
  command.get_option("--file")->required();
  const auto argv = std::make_shared<std::vector<std::string>>();
  command
      .add_option("command", *argv, "after --: the program and its arguments; no shell reads them")
      ->required();
  add_selection(command, *machines, "machines");
  add_yes(command, *machines);
  add_output(command, session.globals);
  runs(command, session,
       [&session, machines, argv] { exec_on_machines(session.globals, *machines, *argv); });
}

}  // namespace kcluster
