#include "machines/executor/hooks.h"

#include <algorithm>
#include <set>

#include "base/attempt.h"
#include "machines/executor/action_run.h"
#include "machines/plan/maintenance.h"
#include "node/reach.h"
#include "node/user_phases/program.h"
#include "node/user_phases/unusable_program.h"

namespace kcluster {
namespace {

Path local_directory(const MachinesFile& file) { return Path(absolute(file.source)).parent_path(); }

void run_hook(const Hook& hook, const MachineAction& action, ProgramAction which,
              Members& members) {
  const auto& file = members.file;
  const auto& spec = members.survey.machine(action.machine).spec;
  const auto& command = members.runner.command();
  const PhaseFacts facts{.command = command.substr(command.find(' ') + 1),
                         .node = spec.name,
                         .role = spec.control_plane ? "control-plane" : "worker",
                         .address = spec.address,
                         .version = action.version.empty() ? file.version() : action.version,
                         .moment = std::string(moment_name(hook.moment))};
  if (hook.local) return run_user_program(hook, which, facts, members.here, local_directory(file));
  members.fleet.at(spec).step(
      action.summary,
      node_command::hook(hook, which == ProgramAction::run ? "run" : "undo", facts));
}

bool has_after_ready_hooks(const std::string& machine, const FleetPlan& plan) {
  for (const auto& stage : plan.stages)
    for (const auto& lane : stage.lanes)
      for (const auto& each : lane)
        if (each.machine == machine && is_after_ready(each)) return true;
  return false;
}

}  // namespace

const Hook* hook_of(const MachineAction& action) {
  const auto* work = action.work.as<RunHook>();
  return work == nullptr ? nullptr : &work->hook;
}

bool is_after_ready(const MachineAction& action) {
  const auto* hook = hook_of(action);
  return hook != nullptr && hook->moment == Hook::Moment::after_ready;
}

void RunHook::run(ActionRun& run) const {
  // If the run is interrupted from here on, the next one reverses this hook with the afterReady
  // ones.
  if (hook.moment == Hook::Moment::before_drain &&
      has_after_ready_hooks(run.action.machine, run.plan))
    run.maintenance.note_hooks_due(run.action.machine, true);
  run_hook(hook, run.action, ProgramAction::run, run.members);
  if (is_after_ready(run.action) && !run.hooks_follow)
    run.maintenance.note_hooks_due(run.action.machine, false);
}

void refuse_missing_local_programs(const FleetPlan& plan, Members& members) {
  std::set<std::string> checked;
  std::vector<Finding> faults;
  for (const auto& action : plan.actions()) {
    const auto* hook = hook_of(action);
    if (hook == nullptr || !hook->local || !checked.insert(hook->name).second) continue;
    if (auto fault = unusable_program(*hook, local_directory(members.file), members.here)) {
      fault->remedy += "; " + action.failure_hint;
      faults.push_back(*fault);
    }
  }
  if (!faults.empty()) members.fleet.refuse_if_unfit(faults);
}

bool undo_hook(const MachineAction& action, Members& members) {
  const auto* hook = hook_of(action);
  if (hook == nullptr || hook->undo.empty()) return true;
  const auto undone = attempt([&] { run_hook(*hook, action, ProgramAction::undo, members); });
  if (undone)
    members.fleet.notify(action.machine, "the hook " + hook->name + " was undone");
  else
    members.fleet.warn(action.machine, "the hook " + hook->name + " was not undone: " + undone.why);
  return static_cast<bool>(undone);
}

}  // namespace kcluster
