#include "machines/executor/checks.h"

#include <algorithm>

#include "base/json_in.h"
#include "host/await.h"
#include "machines/executor/action_run.h"
#include "machines/plan/maintenance.h"
#include "plan/machines/differences.h"

namespace kcluster {
namespace {

/// A node's own services may report a moment after the step that has started them.
constexpr int kLooks = 5;
constexpr Seconds kBetweenLooks{3};

Finding finding_of(const DueStep& step, const std::vector<PerformedAction>& performed) {
  const bool has_run = std::ranges::any_of(performed, [&](const PerformedAction& each) {
    return each.machine == step.machine && each.summary == step.summary;
  });
  const std::string usual =
      has_run ? "this was done, but is due again" : "this became due during the run";
  return machine_fault(step.machine,
                       step.summary + ": " + (step.reason.empty() ? usual : step.reason), "");
}

Error unchecked_result(const Error& failure, const std::string& leader) {
  Error error("the plan was carried out, but the result could not be checked",
              "run the same command again");
  error.findings = failure.findings;
  if (failure.findings.empty())
    error.findings.push_back(machine_fault(leader, failure.what(), failure.remedy));
  return error;
}

/// The machine that runs `reboot` stays cordoned until it has booted.
bool is_about_to_reboot(const std::string& machine, const std::vector<PerformedAction>& performed) {
  return std::ranges::any_of(performed, [&](const PerformedAction& each) {
    return each.machine == machine && value_in(each.output, "/rebootFollows") == true;
  });
}

std::optional<Error> look_once(const PlansAgain& closing, Survey gathered, Members& members) {
  members.fleet.refuse_if_unfit();
  gathered.leader = members.survey.leader;
  gathered.exists = members.survey.exists;
  gathered.performed = members.survey.performed;
  Members now(members.file, members.fleet, members.runner, std::move(gathered));
  auto due = closing.due(now);
  FleetPlan unfinished;
  end_interrupted_maintenance(now.survey, unfinished);
  for (auto& step : due_steps(unfinished.actions()))
    if (!is_about_to_reboot(step.machine, now.survey.performed)) due.push_back(std::move(step));
  members.survey = std::move(now.survey);
  if (due.empty()) return std::nullopt;
  Error error("the plan was carried out, but " + std::string(closing.otherwise),
              "run the same command again; if a step stays due, find out what undoes it");
  for (const auto& step : due) error.findings.push_back(finding_of(step, members.survey.performed));
  return error;
}

}  // namespace

void CheckTimer::measure(const std::function<void()>& check) {
  {
    const std::lock_guard held(mutex_);
    if (running_++ == 0) since_ = clock_.now();
  }
  try {
    check();
  } catch (...) {
    stop();
    throw;
  }
  stop();
}

void CheckTimer::stop() {
  const std::lock_guard held(mutex_);
  if (--running_ == 0) total_ += clock_.now() - since_;
}

Millis CheckTimer::total() const {
  const std::lock_guard held(mutex_);
  return std::chrono::duration_cast<Millis>(total_);
}

/// A look that fails is no verdict, since the action may have restarted what it asks.
void await_effect(ActionRun& run) {
  NotYet last;
  const auto look = [&] {
    try {
      return run.action.work.missing(run);
    } catch (const Interrupted&) {
      throw;
    } catch (const Unreachable&) {
      throw;
    } catch (const Error& error) {
      return NotYet(std::string("its effect cannot be checked: ") + error.what());
    }
  };
  try {
    run.members.here.clock.await("the step to take effect",
                                 std::chrono::duration_cast<Millis>(run.action.patience),
                                 [&] { return last = look(); });
  } catch (const Interrupted&) {
    throw;
  } catch (const Unreachable&) {
    throw;
  } catch (const Error&) {
    throw Error("\"" + run.action.summary + "\" ended without an error, but " + last.value_or(""),
                doctor_remedy(run.file));
  }
}

std::string doctor_remedy(const MachinesFile& file) {
  return "find the cause with `" + file.command("doctor") + "`, then run the same command again";
}

std::vector<DueStep> due_steps(const std::vector<MachineAction>& actions) {
  std::vector<DueStep> steps;
  steps.reserve(actions.size());
  for (const auto& action : actions) steps.push_back({action.machine, action.summary});
  return steps;
}

bool has_failed_step(const Fleet& fleet) {
  return std::ranges::any_of(fleet.failures(),
                             [&](const Finding& each) { return !fleet.is_unreachable(each.name); });
}

std::optional<Error> confirm_nothing_due(const PlansAgain& closing,
                                         const std::function<Survey()>& gather, Members& members) {
  std::optional<Error> error;
  for (int look = 0; look < kLooks && (look == 0 || error); ++look) {
    if (look > 0) pause(members.here.clock, kBetweenLooks);
    try {
      error = look_once(closing, gather(), members);
    } catch (const Interrupted&) {
      throw;
    } catch (const Silence& silence) {
      error = unchecked_result(silence, members.survey.leader);
    } catch (const Error& failure) {
      return unchecked_result(failure, members.survey.leader);
    }
  }
  return error;
}

}  // namespace kcluster
