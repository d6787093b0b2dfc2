#pragma once
#include <string>
#include <vector>

#include "machines/plan/fleet_plan.h"

/// What `keepDeletedVolumes` asks of the machines, and of the volumes that exist.
namespace kcluster {

struct SetVolumeTimer : RunsCommand {
  bool is_wanted = true;
  NotYet missing(ActionRun& run) const;
};

/// Gives the volumes of Survey::volume_plan their reclaim policy.
struct SetVolumePolicies {
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// Every node measures its own disk, and the control planes also remove volumes.
FleetLane plan_volume_timer(const SeenMachine& machine, const Survey& survey);

/// It follows the add-on's own step.
FleetLane plan_volume_policies(const Survey& survey);

}  // namespace kcluster
