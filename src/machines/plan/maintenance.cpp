#include "machines/plan/maintenance.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/error.h"
#include "base/json_in.h"
#include "config/duration.h"
#include "kubernetes/maintenance.h"
#include "kubernetes/readiness.h"

namespace kcluster {
namespace {

using Moment = Hook::Moment;

class HookPlanner {
 public:
  HookPlanner(const MachinesFile& file, const Survey& survey,
              const std::vector<std::string>& skipped)
      : file_(file), survey_(survey), skipped_(skipped) {}

  FleetLane with_hooks(const FleetLane& given) {
    FleetLane lane;
    for (const auto& action : given) {
      if (action.adds_node && joining_.insert(action.machine).second)
        add(Moment::before_join, action, lane);
      if (action.drains) add(Moment::before_drain, action, lane);
      lane.push_back(action);
      if ((action.drains && !action.stays_drained) || action.work.as<EndMaintenance>() != nullptr)
        add(Moment::after_ready, action, lane);
    }
    return lane;
  }

 private:
  void add(Moment moment, const MachineAction& action, FleetLane& lane) const {
    const auto& machine = action.machine;
    for (const auto& hook : file_.setup.hooks) {
      if (hook.moment != moment || std::ranges::count(hook.machines, machine) == 0 ||
          std::ranges::count(skipped_, hook.name) > 0)
        continue;
      lane.push_back(
          {.machine = machine,
           .summary = fmt::format("run the hook {}{}{}{}", hook.name, hook.local ? " locally" : "",
                                  hook.summary.empty() ? "" : ": ", hook.summary),
           .work = RunHook{hook},
           .failure_hint = "to do without it: --skip-hooks " + hook.name,
           .version = action.version});
      // The same run may bring its program.
      if (!hook.local && survey_.machine(machine).due_file_sets.empty())
        lane.back().check = node_command::hook(hook, "check", Json::object());
    }
  }

  const MachinesFile& file_;
  const Survey& survey_;
  const std::vector<std::string>& skipped_;
  std::set<std::string> joining_;  ///< control planes that start together run init, then join
};

}  // namespace

FleetPlan plan_with_drains(const DrainChoices& choices) {
  batch_size(choices.batch, 1);
  return {.force = choices.force,
          .timeout = positive_timeout(choices.timeout, "10m"),
          .workload_timeout = workload_timeout(choices.workload_timeout)};
}

bool is_in_maintenance(const Survey& survey, const std::string& node) {
  if (!survey.nodes.contains(node)) return false;
  const auto& annotations = value_in(survey.nodes.at(node), "/metadata/annotations");
  return annotations.contains(kOwnCordon) || annotations.contains(kHooksDue) ||
         annotations.contains(kReadyBefore);
}

std::vector<std::string> end_interrupted_maintenance(const Survey& survey, FleetPlan& plan) {
  std::set<std::string> drained;
  for (const auto& action : plan.actions())
    if (action.drains) drained.insert(action.machine);
  FleetStage stage{.essential = true};
  std::vector<std::string> left;
  for (const auto& machine : survey.machines) {
    const auto& name = machine.spec.name;
    // `upgrade node --drain` waits there for its new kubelet.
    if (!machine.is_member() || !is_in_maintenance(survey, name) || drained.contains(name) ||
        machine.facts->unfinished == Unfinished::drain)
      continue;
    if (readiness(survey.nodes.at(name)).ready)
      stage.lanes.push_back(
          {{name, "bring it back into service after an unfinished run", EndMaintenance()}});
    else
      left.push_back(name);
  }
  if (!stage.lanes.empty()) plan.stages.insert(plan.stages.begin(), std::move(stage));
  return left;
}

void add_hooks(const MachinesFile& file, const Survey& survey,
               const std::vector<std::string>& skipped, FleetPlan& plan) {
  for (const auto& name : skipped)
    if (std::ranges::count(file.setup.hooks, name, &Hook::name) == 0)
      throw Error("the file has no hook \"" + name + "\"", "check --skip-hooks", Exit::usage);
  HookPlanner planner(file, survey, skipped);
  for (auto& stage : plan.stages)
    for (auto& lane : stage.lanes) lane = planner.with_hooks(lane);
}

}  // namespace kcluster
