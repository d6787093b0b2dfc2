#pragma once
#include <string>
#include <vector>

#include "machines/plan/fleet_plan.h"

/// The file's add-ons, as steps of `apply`.
namespace kcluster {

/// Applies or prunes one add-on.
struct ChangeAddon {
  std::size_t step = 0;  ///< in the survey's AddonPlan
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// After all other work, since their pods may need any node, and its labels.
void add_addons(const Survey& survey, FleetPlan& plan);

}  // namespace kcluster
