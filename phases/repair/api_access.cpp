#include "phases/repair/api_access.h"

#include "base/attempt.h"
#include "phases/repair/plan/fleet.h"
#include "plan/machines/differences.h"
#include "plan/machines/recovery.h"

namespace kcluster {
namespace {

constexpr Millis kApiProbe = Seconds(10), kApiStart = std::chrono::minutes(5);

std::optional<std::string> unready_api(Remote& leader) {
  const auto response = attempt([&] { return leader.api(kApiProbe)->get("/readyz"); });
  if (!response) return response.why;
  return response->ok() ? std::nullopt : std::optional<std::string>("it is not ready");
}

}  // namespace

FleetPlan repair_api_access(const MachinesFile& file, Executor& executor, Survey& survey) {
  // The survey refuses these with their own remedies.
  if (!survey.exists || open_recovery_fault(file, survey) ||
      !identity_faults(survey, file.endpoint()).empty())
    return {};
  if (plan_api_repairs(file, survey, false).stages.empty()) return {};  // spares the request
  auto& fleet = executor.fleet();
  auto& leader = fleet.at(survey.leader);
  auto plan = plan_api_repairs(file, survey, !unready_api(leader));
  if (plan.stages.empty()) return {};
  Members members(file, fleet, executor.runner(), survey);
  const FleetCommand command{.plan = [&](const Survey&) { return plan; },
                             .closing = NoClosingPlan("the rest of `apply` surveys them next"),
                             .has_own_ending = true};
  const auto outcome = executor.run(command, members).outcome;
  if (outcome == RunOutcome::only_shown)
    throw Error("the rest cannot be planned until these repairs have brought the API back",
                file.command("apply"), Exit::preflight);
  if (outcome == RunOutcome::stopped) fleet.require_no_failure();
  members.here.clock.await("the API server", kApiStart, [&] { return unready_api(leader); });
  for (const auto& name : survey.control_planes())
    survey.machine(name).facts = fleet.at(name).facts();
  return plan;
}

}  // namespace kcluster
