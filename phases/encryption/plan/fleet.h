#pragma once
#include <string>
#include <vector>

#include "machines/plan/fleet_plan.h"

/// `encryption` with -f. Only the nodes know whose turn is next, so it plans again after each.
namespace kcluster {

/// `change` is enable, rotate or disable. `provider` may be empty.
FleetPlan plan_encryption(const MachinesFile& file, const Survey& survey, const std::string& change,
                          const std::string& provider);

}  // namespace kcluster
