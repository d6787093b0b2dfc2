#include <CLI/App.hpp>

#include "base/json_in.h"
#include "cli/etcd/seal_source.h"
#include "cli/local_runner.h"
#include "phases/advance.h"
#include "phases/etcd/backup_file.h"
#include "cli/etcd/snapshot.h"
#include "cli/output.h"
#include "host/rfc3339.h"
#include "report/snapshot.h"

namespace kcluster {
namespace {

std::optional<Seconds> age_of(const ArchiveSeen& seen, const Clock& clock) {
  const auto made = parse_time(string_in(seen.manifest, "/created"));
  if (!made) return std::nullopt;
  return std::chrono::floor<Seconds>(clock.now() - *made);
}

void run_verify(const Globals& globals, const BackupChoice& choice) {
  LocalRunner runner(globals);
  auto& ports = runner.ports();
  const auto pace = told_advance("verify", ports.tell, runner.stop());
  const BackupFile backup(choice, runner, pace);
  backup.warn_of_gaps(ports.tell);
  if (const auto& seen = backup.archive())
    ports.report.results.push_back(archive_result(*seen, age_of(*seen, ports.clock)));
  const auto seen = examine_snapshot(backup.snapshot(), backup.digest(), pace);
  ports.report.results.push_back(snapshot_result(seen, backup.name()));
  print_results(ports.report, globals.output);
  require_sound(seen, backup.name());
}

}  // namespace

void add_etcd_verify(CLI::App& etcd, Session& session) {
  auto choice = std::make_shared<BackupChoice>();
  auto* command = etcd.add_subcommand("verify", "verify a backup and show its contents");
  command->fallthrough();
  command->add_option("file", choice->file, "backup archive or snapshot")->required();
  add_backup_choice(*command, *choice);
  add_output(*command, session.globals);
  runs(*command, session, [&session, choice] { run_verify(session.globals, *choice); });
}

}  // namespace kcluster
