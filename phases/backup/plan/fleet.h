#pragma once
#include <string>
#include <vector>

#include "machines/plan/fleet_plan.h"

/// The backups of a file's `backup`.
namespace kcluster {

/// Installs or updates a control plane's timer.
struct ScheduleBackups {
  bool owes_backup =
      false;  ///< the run will take one, and leaves that to the next if it ends early
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

struct RemoveBackupTimer {
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// Through the control plane's timer, so that it shows whether the timer works.
struct TakeTimerBackup {
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

bool has_backup_timer(const SeenMachine& machine);

/// Whether the file's backups go into paths::own_backups.
bool uses_own_backups(const MachinesFile& file);

/// The backup with which an `apply` ends on that machine, if any. The plan must have its upgrade
/// already.
FleetLane plan_closing_backup(const SeenMachine& machine, const MachinesFile& file,
                              const Survey& survey, const FleetPlan& plan);

FleetLane plan_backup_schedule(const SeenMachine& machine, const MachinesFile& file,
                               const Survey& survey, const FleetPlan& plan);

/// After a change of keys, which older backups lack. False if there is no timer to take one.
bool add_backup_of_new_keys(const MachinesFile& file, const Survey& survey, FleetPlan& plan);

}  // namespace kcluster
