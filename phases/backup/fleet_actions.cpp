#include "machines/executor/action_run.h"
#include "phases/backup/plan/fleet.h"
#include "phases/backup/remote_backup.h"
#include "phases/backup/timer_backup.h"

namespace kcluster {

void ScheduleBackups::run(ActionRun& run) const {
  if (owes_backup) request_backup(run.remote());
  schedule_backups(run.file, run.remote(), run.members.here);
}

void TakeTimerBackup::run(ActionRun& run) const {
  take_timer_backup(run.file, run.action.machine, run.members.fleet, run.members.runner);
}

}  // namespace kcluster
