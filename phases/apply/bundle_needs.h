#pragma once
#include "machines/executor/fleet.h"
#include "machines/plan/fleet_plan.h"

/// What `apply` takes from the bundle of an offline file. For any other file these do nothing.
namespace kcluster {

/// Notes which members lack some of their images.
void survey_bundled_images(const MachinesFile& file, Fleet& fleet, Survey& survey);

/// Throws Error (exit preflight) unless the bundle has all that the plan needs.
void check_bundle_covers(const FleetPlan& plan, const MachinesFile& file, const Survey& survey,
                         Fleet& fleet);

}  // namespace kcluster
