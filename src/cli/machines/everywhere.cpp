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
#include "machines/overview.h"
#include "machines/remote_backup.h"

namespace kcluster {
namespace {

void show(const Overview& overview, const Globals& globals, const Driver& driver) {
  const auto& report = overview.report;
  if (globals.output == "text" || globals.output == "table")
    print_results(report, "text");
  else
    print_object(object_of(report), globals);
  std::fflush(stdout);
  driver.fleet.require_no_failure();
  if (overview.error) throw Error(*overview.error);
}

void exec_on_machines(const Globals& globals, const MachinesOptions& options,
                      std::vector<std::string> argv) {
  Driver driver(globals, options);
  show(exec_overview(std::move(argv), driver.file, driver.fleet), globals, driver);
}

}  // namespace

void status_of_machines(const Globals& globals, const MachinesOptions& options, bool watch) {
  Driver driver(globals, options);
  const auto look = [&] { return status_overview(options.file, driver.file, driver.fleet); };
  if (watch)
    return watch_report([&] { return look().report; }, globals.output, driver.runner.stop());
  show(look(), globals, driver);
}

void doctor_on_machines(const Globals& globals, const MachinesOptions& options) {
  Driver driver(globals, options);
  show(doctor_overview(driver.file, driver.fleet), globals, driver);
}

void expiration_on_machines(const Globals& globals, const MachinesOptions& options,
                            std::optional<unsigned> warn_days) {
  Driver driver(globals, options);
  show(expiration_overview(warn_days, driver.file, driver.fleet), globals, driver);
}

void back_up_from_machines(const Globals& globals, const MachinesOptions& options,
                           const BackupOptions& backup) {
  Driver driver(globals, options);
  auto& ports = driver.runner.ports();
  const auto target = backup_target(backup, ports.files, ports.clock.now());
  SealSource seal;
  if (backup.encrypt)
    seal = read_seal_source(backup.seal, Ask::twice, ports.files, driver.runner.stop());
  const auto key_flag = backup.seal.key_file.empty() ? "--passphrase-fd=0" : "--key-file=input";
  back_up_remotely({backup, target, seal, key_flag}, driver.file, driver.fleet, ports);
  print_results(ports.report, globals.output);
}

void reset_all_machines(const Globals& globals, const MachinesOptions& options,
                        const ResetChoices& choices, bool yes) {
  Driver driver(globals, options);
  Overview overview;
  driver.locked([&] {
    overview =
        reset_all(choices, prompt_unless(yes, "--yes", driver.runner), driver.file, driver.fleet);
  });
  show(overview, globals, driver);
}

void add_exec(CLI::App& command, Session& session) {
  const auto machines = add_machines_file(command);
  command.get_option("--file")->required();
  const auto argv = std::make_shared<std::vector<std::string>>();
  command
      .add_option("command", *argv, "after --: the program and its arguments; no shell reads them")
      ->required();
  add_output(command, session.globals);
  runs(command, session,
       [&session, machines, argv] { exec_on_machines(session.globals, *machines, *argv); });
}

}  // namespace kcluster
