#pragma once
#include <string>
#include <vector>

#include "machines/plan/fleet_plan.h"

/// `encryption` with -f. Only the nodes know whose turn is next, so it plans again after each.
namespace kcluster {

/// One turn of a control plane. Its output says whether the change is finished.
struct ChangeEncryption : RunsCommand {
  std::string change;
  bool finishes = false;  ///< the turns that are left follow, on whichever control planes
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// `change` is enable, rotate or disable. `provider` may be empty.
FleetPlan plan_encryption(const MachinesFile& file, const Survey& survey, const std::string& change,
                          const std::string& provider);

/// For `apply`, which does not plan again: Survey::encryption_change.
void add_encryption_change(const Survey& survey, FleetPlan& plan);

}  // namespace kcluster
