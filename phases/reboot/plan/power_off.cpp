#include "phases/reboot/plan/power_off.h"

#include "kubernetes/paths.h"
#include "machines/plan/maintenance.h"
#include "phases/backup/plan/fleet.h"

namespace kcluster {

FleetPlan plan_power_off(const Survey& survey, const RebootOptions& options,
                         const std::set<std::string>& left_out) {
  auto plan = plan_with_drains(options.drain);
  if (has_backup_timer(survey.machine(survey.leader)))
    plan.add(step_alone({survey.leader, "take a backup", TakeTimerBackup()}));
  else
    plan.add(step_alone({survey.leader, std::string("save a backup in ") + paths::own_backups,
                         BackUpBeforePowerOff()}));
  FleetStage workers{.essential = true}, control_planes{.essential = true};
  for (const auto& machine : survey.machines) {
    const auto& spec = machine.spec;
    if (left_out.contains(spec.name) || !machine.facts) {
      plan.remarks.emplace_back(spec.name, "nothing: it is left out, or cannot be reached");
      continue;
    }
    (spec.control_plane ? control_planes : workers)
        .lanes.push_back(
            {{.machine = spec.name,
              .summary = "stop its pods, switch it off",
              .work = SwitchOff{!spec.control_plane && spec.name != options.own_machine},
              .failure_hint = "to start its pods again instead: systemctl start kubelet"}});
  }
  plan.add(workers);
  plan.add(control_planes);
  plan.question = "All workloads stop, and kcluster cannot switch a machine on again.\nGo ahead?";
  return plan;
}

}  // namespace kcluster
