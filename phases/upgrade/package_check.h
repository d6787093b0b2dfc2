#pragma once
#include "machines/executor/fleet.h"
#include "machines/plan/fleet_plan.h"
#include "plan/machines/survey.h"

namespace kcluster {

/// Asks each member's package repositories for the runtime and for every kubelet that it will get.
/// It changes nothing, and throws Error with all that are missing. A CRI-O that is of no package is
/// noted in the survey, and left alone.
void check_packages(const MachinesFile& file, Fleet& fleet, Survey& survey);

/// The same for the plan of a rollback, which has to be made again afterwards.
void check_previous_packages(const MachinesFile& file, const FleetPlan& rollback, Fleet& fleet,
                             Survey& survey);

}  // namespace kcluster
