#pragma once
#include "machines/plan/fleet_plan.h"

/// The file's `users`.
namespace kcluster {

/// Makes the cluster's list of users the file's, and the bindings follow.
struct SetUsers {
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

void add_access_changes(const Survey& survey, FleetPlan& plan);

}  // namespace kcluster
