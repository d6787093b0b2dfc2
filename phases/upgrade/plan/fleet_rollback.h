#pragma once
#include <optional>
#include <string>

#include "machines/plan/fleet_plan.h"
#include "plan/machines/runtime.h"

namespace kcluster {

/// On a drained node.
struct DowngradeKubelet {
  std::string version;
  std::optional<RuntimeUpgrade> runtime = {};
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

struct RollBackControlPlane : RunsCommand {
  std::string version;
  NotYet missing(ActionRun& run) const;
};

/// The kubelets first, as none may be newer than its API server, then the control planes in the
/// reverse order of their upgrades. The survey has the Nodes and each machine's upgrade. Throws
/// Error with all that is in the way.
FleetPlan plan_rollback(const MachinesFile& file, const Survey& survey,
                        const DrainChoices& choices);
/// Its actions after a run, when it is no error that there are none.
std::vector<MachineAction> plan_remaining_rollback(const MachinesFile& file, const Survey& survey);

}  // namespace kcluster
