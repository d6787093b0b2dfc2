#pragma once
#include <string>
#include <vector>

#include "machines/plan/fleet_plan.h"

/// How `apply` changes the addresses, settings and endpoint of running nodes.
namespace kcluster {

/// To its address in the file.
struct MoveNode {
  void run(ActionRun& run) const;
};

/// With the machine's `files`. The leader stores the settings, and the others follow.
struct ApplySettings {
  void run(ActionRun& run) const;
};

struct SetEndpoint {
  void run(ActionRun& run) const;
};

/// Addresses, then settings and files, then the endpoint: each on all nodes before the next.
void add_reconfiguration(const MachinesFile& file, const Survey& survey, const std::string& batch,
                         FleetPlan& plan);

}  // namespace kcluster
