#pragma once
#include <string>
#include <vector>

#include "machines/plan/fleet_plan.h"

/// What the executor adds to every command's plan.
namespace kcluster {

struct RunHook {
  static constexpr const char* kUncheckedBecause = "only its exit code says what it has achieved";

  Hook hook;
  void run(ActionRun& run) const;
};

/// Brings a node back into service that an earlier run has left.
struct EndMaintenance {
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// A plan without stages. Throws Error (exit usage) for invalid choices.
FleetPlan plan_with_drains(const DrainChoices& choices);

/// Whether an interrupted run has left the node cordoned, its afterReady hooks undone, or its
/// workloads unchecked.
bool is_in_maintenance(const Survey& survey, const std::string& node);

/// First brings such nodes back into service, if they are ready and the plan does not drain them
/// anyway. Returns those that are not ready, and stay as they are.
std::vector<std::string> end_interrupted_maintenance(const Survey& survey, FleetPlan& plan);

/// Puts the file's hooks around the actions that join or drain a machine. Throws Error (exit usage)
/// for a skipped name that the file does not have.
void add_hooks(const MachinesFile& file, const Survey& survey,
               const std::vector<std::string>& skipped, FleetPlan& plan);

}  // namespace kcluster
