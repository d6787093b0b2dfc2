#pragma once
#include "machines/plan/fleet_plan.h"

namespace kcluster {

/// Writes MachineFacts::due_sources.
struct RepairSources {
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// Before anything is installed.
void add_source_repairs(const MachinesFile& file, const Survey& survey, FleetPlan& plan);

}  // namespace kcluster
