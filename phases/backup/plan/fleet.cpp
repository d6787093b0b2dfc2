#include "phases/backup/plan/fleet.h"

#include <algorithm>

#include "kubernetes/paths.h"
#include "plan/backup_timer_argument.h"

namespace kcluster {
namespace {

bool ends_with_backup(const SeenMachine& machine, const MachinesFile& file, const Survey& survey,
                      const FleetPlan& plan) {
  if (!file.backup || !machine.spec.control_plane) return false;
  const bool is_due = machine.backup_untested || machine.facts->owes_backup;
  if (machine.spec.name != survey.leader) return is_due && uses_own_backups(file);
  return is_due || !survey.encryption_change.empty() ||
         std::ranges::any_of(plan.stages, &FleetStage::rolls_out_addons);
}

std::string schedule_summary(const SeenMachine& machine, const MachinesFile& file) {
  auto summary = "schedule backups: " + file.backup->schedule;
  if (uses_own_backups(file) && !has_backup_timer(machine))
    summary += ", in " + file.backup->directory;
  return summary + (machine.backup_changes.empty() ? "" : "; " + machine.backup_changes);
}

}  // namespace

bool has_backup_timer(const SeenMachine& machine) {
  return machine.facts && !machine.facts->backup_timer.timer.empty();
}

bool uses_own_backups(const MachinesFile& file) {
  return file.backup && file.backup->destination.empty() &&
         file.backup->directory == paths::own_backups;
}

FleetLane plan_closing_backup(const SeenMachine& machine, const MachinesFile& file,
                              const Survey& survey, const FleetPlan& plan) {
  if (!ends_with_backup(machine, file, survey, plan)) return {};
  return {{machine.spec.name, "take a backup", TakeTimerBackup()}};
}

FleetLane plan_backup_schedule(const SeenMachine& machine, const MachinesFile& file,
                               const Survey& survey, const FleetPlan& plan) {
  const auto& name = machine.spec.name;
  if (file.enables_backups == false && has_backup_timer(machine))
    return {{.machine = name,
             .summary = "stop the scheduled backups; those that exist stay",
             .work = RemoveBackupTimer(),
             .is_optional = true}};
  if (!machine.backup_due || !file.backup) return {};
  return {{.machine = name,
           .summary = schedule_summary(machine, file),
           .work = ScheduleBackups{ends_with_backup(machine, file, survey, plan)},
           .is_optional = true}};
}

bool add_backup_of_new_keys(const MachinesFile& file, const Survey& survey, FleetPlan& plan) {
  const auto& leader = survey.machine(survey.leader);
  if (!has_backup_timer(leader)) return false;
  const auto place = backup_timer_argument(leader.facts->backup_timer.service, "backup");
  if (!file.backup && place != paths::own_backups) return false;  // the user's own timer
  plan.add({.lanes = {{{survey.leader, "take a backup", TakeTimerBackup()}}}, .after_all = true});
  return true;
}

}  // namespace kcluster
