#pragma once

#include "machines/plan/fleet_plan.h"

namespace kcluster {

/// Gives its Node the file's labels and taints.
struct SetLabelsAndTaints {
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// Puts the stages of all features in order.
FleetPlan plan_apply(const MachinesFile& file, const Survey& survey, const ApplyChoices& choices);

/// Only what the machines that are in no cluster need before they can join one.
FleetPlan plan_preparation(const MachinesFile& file, const Survey& survey);

}  // namespace kcluster
