#pragma once
#include <string>

#include "machines/plan/fleet_plan.h"

namespace kcluster {

/// Installs, updates or removes a machine's monitor.
struct SetMonitor : RunsCommand {
  std::string digest;  ///< of the settings; "": it is removed
  NotYet missing(ActionRun& run) const;
};

/// For `monitor` and `notify`. New settings make the leader send a test message first. A worker
/// only has a monitor for `notify`, and gets none of its settings.
FleetLane plan_monitor(const SeenMachine& machine, const MachinesFile& file, const Survey& survey);

}  // namespace kcluster
