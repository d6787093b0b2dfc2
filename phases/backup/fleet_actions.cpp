#include "kubernetes/paths.h"
#include "machines/executor/action_run.h"
#include "phases/backup/own_backups.h"
#include "phases/backup/plan/fleet.h"
#include "phases/backup/remote_backup.h"
#include "phases/backup/timer_backup.h"

namespace kcluster {
namespace {

Client patient_client(ActionRun& run) {
  return Client(run.remote().api(), {&run.members.here.clock, Seconds(30)});
}

}  // namespace

void ScheduleBackups::run(ActionRun& run) const {
  if (owes_backup) request_backup(run.remote());
  if (uses_own_backups(run.file)) {
    auto api = patient_client(run);
    record_own_backups(api);
  }
  schedule_backups(run.file, run.remote(), run.members.here);
}

NotYet ScheduleBackups::missing(ActionRun& run) const {
  const auto facts = run.remote().facts();
  const auto timer = plan_file_backups(run.file, run.members.here);
  return unless(
      facts.backup_timer == planned_timer_state(timer, facts.program, run.file.backup->schedule),
      "its backup timer is not the file's");
}

void RemoveBackupTimer::run(ActionRun& run) const {
  auto api = patient_client(run);
  forget_own_backups(api);
  run.step(node_command::remove_backup_timer());
}

NotYet RemoveBackupTimer::missing(ActionRun& run) const {
  return unless(!has_backup_timer(run.machine_now()), "it still has its backup timer");
}

void TakeTimerBackup::run(ActionRun& run) const {
  run.before = run.remote().read(paths::last_backup);
  take_timer_backup(run.file, run.action.machine, run.members.fleet, run.members.runner);
}

NotYet TakeTimerBackup::missing(ActionRun& run) const {
  return unless(run.before != run.remote().read(paths::last_backup), "it has no new backup");
}

}  // namespace kcluster
