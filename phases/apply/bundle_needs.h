#pragma once
#include "machines/executor/fleet.h"
#include "machines/plan/fleet_plan.h"

/// What `apply` takes from the bundle of an offline file. For any other file these do nothing.
namespace kcluster {

/// For a network that is chosen by its name alone, takes the newest fitting release that the bundle
/// has. An earlier kcluster has bundled the one that was the newest then.
void prefer_bundled_release(const MachinesFile& file, unsigned minor, PodNetwork& network);

/// Notes which members lack some of their images.
void survey_bundled_images(const MachinesFile& file, Fleet& fleet, Survey& survey);

/// Throws Error (exit preflight) unless the bundle has all that the plan needs.
void check_bundle_covers(const FleetPlan& plan, const MachinesFile& file, const Survey& survey,
                         Fleet& fleet);

}  // namespace kcluster
