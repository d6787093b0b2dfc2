#include "phases/backup/plan/fleet.h"

#include <algorithm>

namespace kcluster {

bool has_backup_timer(const SeenMachine& machine) {
  return !machine.facts->backup_timer.timer.empty();
}

bool ends_with_backup(const MachinesFile& file, const Survey& survey, const FleetPlan& plan) {
  const auto& leader = survey.machine(survey.leader);
  return file.backup && (leader.backup_untested || leader.facts->owes_backup ||
                         std::ranges::any_of(plan.stages, &FleetStage::rolls_out_addons));
}

FleetLane plan_backup_schedule(const SeenMachine& machine, const MachinesFile& file,
                               const Survey& survey, const FleetPlan& plan) {
  if (!machine.backup_due || !file.backup) return {};
  const auto& name = machine.spec.name;
  return {{.machine = name,
           .summary = "schedule backups: " + file.backup->schedule +
                      (machine.backup_changes.empty() ? "" : "; " + machine.backup_changes),
           .work = ScheduleBackups{name == survey.leader && ends_with_backup(file, survey, plan)},
           .is_optional = true}};
}

bool add_backup_of_new_keys(const MachinesFile& file, const Survey& survey, FleetPlan& plan) {
  if (!file.backup || !has_backup_timer(survey.machine(survey.leader))) return false;
  plan.add({.lanes = {{{survey.leader, "take a backup", TakeTimerBackup()}}}, .after_all = true});
  return true;
}

}  // namespace kcluster
