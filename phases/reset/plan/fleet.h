#pragma once
#include <string>
#include <vector>

#include "machines/plan/fleet_plan.h"
#include "plan/reset/plan.h"

/// How `apply` removes nodes, and `reset` with a file the whole cluster.
namespace kcluster {

struct ResetMachine : RunsCommand {
  NotYet missing(ActionRun& run) const;
};

/// A Node whose machine is gone or was reinstalled. Its successor inherits labels and taints.
struct RemoveOldNode {
  std::string node;
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// Drains and removes a node that has left the file, and resets its machine.
struct RemoveNode {
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// Those that --replace names, before their machines join again.
void add_replacements(const Survey& survey, const ApplyChoices& choices, FleetPlan& plan);

/// Those of these nodes that the user has allowed to remove. The others become `plan.unlisted`.
void add_removals(const std::vector<std::string>& nodes, const MachinesFile& file,
                  const Survey& survey, const ApplyChoices& choices, FleetPlan& plan);

/// The workers side by side, then the control planes one by one.
FleetPlan plan_reset_of_machines(const Survey& survey, const ResetChoices& choices);
/// Its actions for those machines that are still set up as nodes.
std::vector<MachineAction> plan_remaining_resets(const Survey& survey);

}  // namespace kcluster
