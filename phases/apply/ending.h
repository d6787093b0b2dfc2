#pragma once
#include <functional>
#include <optional>
#include <vector>

#include "machines/executor/fleet.h"
#include "machines/plan/fleet_plan.h"

/// What is left to do when an `apply` ends.
namespace kcluster {

/// Calls `survey_again` and plans again, for a short while, until the plan is empty. The error
/// names each action that is left. `survey` is the run's own, and becomes the last one.
std::optional<Error> confirm_empty_plan(const MachinesFile& file, const ApplyChoices& choices,
                                        const std::function<Survey()>& survey_again,
                                        const Clock& clock, Survey& survey);

/// Stores in the cluster what the machines that took no part still need, and forgets that of the
/// others. Each of the former gets a warning.
void record_absent_machines(const MachinesFile& file, const Survey& survey, Fleet& fleet);

}  // namespace kcluster
