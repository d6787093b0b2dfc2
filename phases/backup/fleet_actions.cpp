#include "kubernetes/paths.h"
#include "machines/executor/action_run.h"
#include "phases/backup/plan/fleet.h"
#include "phases/backup/remote_backup.h"
#include "phases/backup/timer_backup.h"

namespace kcluster {

void ScheduleBackups::run(ActionRun& run) const {
  if (owes_backup) request_backup(run.remote());
  schedule_backups(run.file, run.remote(), run.members.here);
}

NotYet ScheduleBackups::missing(ActionRun& run) const {
  const auto facts = run.remote().facts();
  const auto timer = plan_file_backups(run.file, run.members.here);
  return unless(
      facts.backup_timer == planned_timer_state(timer, facts.program, run.file.backup->schedule),
      "its backup timer is not the file's");
}

void TakeTimerBackup::run(ActionRun& run) const {
  run.before = run.remote().read(paths::last_backup);
  take_timer_backup(run.file, run.action.machine, run.members.fleet, run.members.runner);
}

NotYet TakeTimerBackup::missing(ActionRun& run) const {
  return unless(run.before != run.remote().read(paths::last_backup), "it has no new backup");
}

}  // namespace kcluster
