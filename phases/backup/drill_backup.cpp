#include "phases/backup/drill_backup.h"

#include <fmt/format.h>

#include "base/error.h"
#include "kubernetes/paths.h"
#include "node/advance.h"
#include "node/reach.h"
#include "observe/node.h"
#include "phases/backup/take_backup.h"

namespace kcluster {
namespace {

Path work_folder(const DrillOptions& options, Files& files) {
  if (options.work_dir.empty()) {
    files.make_dir(paths::state, 0700);
    return paths::state;
  }
  const Path folder = absolute(options.work_dir);
  auto resolved = files.resolved(folder);
  const auto seen = files.look(resolved);
  if (!seen || seen->kind != Stat::Kind::folder)
    throw Error(fmt::format("there is no directory {}", folder.string()),
                "create it, or choose another one with --work-dir", Exit::usage);
  return resolved;
}

DrillPlan plan_of(const DrillOptions& options, const BackupFile& backup, Ports& ports) {
  DrillPlan plan;
  plan.name = backup.name();
  plan.digest = backup.digest();
  plan.work_folder = work_folder(options, ports.files);
  if (!options.binary.empty()) plan.binary = absolute(options.binary);
  if (options.cri_socket.empty())
    plan.cri_sockets = cri_sockets(ports.files);
  else
    plan.cri_sockets = {options.cri_socket};
  return plan;
}

}  // namespace

DrillSeen drill_opened(const DrillOptions& options, const BackupFile& backup,
                       const std::string& name, Runner& runner) {
  auto& ports = runner.ports();
  auto seen = drill(plan_of(options, backup, ports), backup.snapshot(), ports,
                    told_advance("drill", ports.tell, runner.stop()));
  for (const auto& warning : seen.warnings)
    tell(ports.tell, {Event::Kind::warning, "drill", warning});
  if (seen.faults.empty() && ports.files.look(paths::kubelet_conf))
    note_for_status({ports.clock.now(), name, seen.snapshot.contents.revision}, BackupEvent::drill,
                    runner);
  return seen;
}

DrilledBackup drill_backup(const DrillOptions& options, Runner& runner) {
  const BackupFile backup(options.backup, runner,
                          told_advance("drill", runner.ports().tell, runner.stop()));
  auto gaps = backup.gaps(runner.ports().clock.now());
  backup.warn_of_gaps(gaps, runner.ports().tell);
  return {backup.name(), drill_opened(options, backup, backup.name(), runner), std::move(gaps)};
}

std::string drill_verdict(bool has_gaps) {
  return has_gaps ? "etcd's data can be restored; the warnings name what would not come back"
                  : "the backup can be restored";
}

void require_drill_passed(const DrillSeen& seen, const std::string& name) {
  if (seen.faults.empty()) return;
  Error error(fmt::format("an etcd restored from {} does not contain the backup's data", name),
              "take another backup from another member, and test that one");
  for (const auto& fault : seen.faults)
    error.findings.push_back({Finding::Weight::error, "drill", {}, fault, {}});
  throw error;
}

}  // namespace kcluster
