#include <CLI/App.hpp>

#include "cli/etcd/seal_source.h"
#include "cli/etcd/snapshot.h"
#include "cli/local_runner.h"
#include "cli/output.h"
#include "phases/etcd/commands.h"

namespace kcluster {
namespace {

void run_verify(const Globals& globals, const ChosenBackup& chosen) {
  LocalRunner runner(globals);
  verify_backup(chosen(runner), runner,
                [&] { print_results(runner.ports().report, globals.output); });
}

}  // namespace

void add_etcd_verify(CLI::App& etcd, Session& session) {
  auto choice = std::make_shared<BackupChoice>();
  auto* command = etcd.add_subcommand("verify", "verify a backup and show its contents");
  command->fallthrough();
  const auto chosen = add_backup_argument(*command, *choice);
  add_output(*command, session.globals);
  runs(*command, session, [&session, choice, chosen] { run_verify(session.globals, chosen); });
}

}  // namespace kcluster
