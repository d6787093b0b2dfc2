#include "phases/reboot/plan/fleet.h"

#include <algorithm>

#include "machines/plan/maintenance.h"

namespace kcluster {
namespace {

std::string summary_of(const RebootOptions& options) {
  return std::string("drain, ") + (options.run.empty() ? "" : "run the command, ") +
         (options.if_needed ? "reboot if needed" : "reboot");
}

}  // namespace

const char* reboot_question(const Survey& survey) {
  return survey.control_planes().size() > 2
             ? "Go ahead?"
             : "The API is down while a control plane reboots.\nGo ahead?";
}

MachineAction own_reboot(const std::string& machine, const std::string& summary,
                         const PrepareOwnReboot& work) {
  return {.machine = machine,
          .summary = summary + "; it runs this command, so it comes last",
          .work = work,
          .drains = true,
          .stops_machine = true,
          .stays_drained = true};
}

FleetPlan plan_reboot(const Survey& survey, const RebootOptions& options,
                      const std::vector<std::string>& done, const std::set<std::string>& left_out) {
  auto plan = plan_with_drains(options.drain);
  const auto summary = summary_of(options);
  FleetStage reboots{.essential = true}, own{.essential = true};
  for (const auto& machine : survey.machines) {
    const auto& name = machine.spec.name;
    const bool idle =
        options.if_needed && options.run.empty() && machine.facts && !machine.facts->needs_reboot;
    if (left_out.contains(name))
      plan.remarks.emplace_back(name, "nothing: it is left out");
    else if (!machine.facts)
      plan.remarks.emplace_back(name, "nothing: it cannot be reached");
    else if (std::ranges::count(done, name) > 0)
      plan.remarks.emplace_back(name, "nothing: the interrupted run has done it");
    else if (idle && !is_in_maintenance(survey, name))
      plan.remarks.emplace_back(name, "nothing: it needs no reboot");
    else if (name == options.own_machine)
      own.lanes = {{own_reboot(name, summary, {options.if_needed, options.run})}};
    else
      reboots.lanes.push_back({{.machine = name,
                                .summary = summary,
                                .work = RebootMachine{options.if_needed, options.run},
                                .drains = true,
                                .stops_machine = true}});
  }
  plan.summary = "no machine needs a reboot";
  if (reboots.lanes.empty() && own.lanes.empty() && done.empty()) return plan;
  if (done.empty()) plan.add({.checkpoint = kRebootBegins});
  plan.add_rolling(reboots, survey, options.drain.batch);
  plan.add(own);
  plan.add({.checkpoint = kRebootEnds});
  plan.summary.clear();  // only the run can tell how many have rebooted
  plan.question = reboot_question(survey);
  return plan;
}

}  // namespace kcluster
