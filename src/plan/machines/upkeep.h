#pragma once
#include <string>
#include <vector>

#include "plan/machines/maintenance.h"
#include "plan/machines/plan.h"

/// The planners of `reboot`, `upgrade rollback` and `reset` with -f.
namespace kcluster {

struct RebootOptions {
  DrainChoices drain;
  bool if_needed = false;
  std::string run;  ///< a shell command for each drained machine, before its reboot
};

inline constexpr const char *kRebootBegins = "begin", *kRebootEnds = "end";  ///< checkpoints

/// The survey has the Nodes, and the machines that are done already.
FleetPlan plan_reboot(const Survey& survey, const RebootOptions& options);

/// The kubelets first, as none may be newer than its API server, then the control planes in the
/// reverse order of their upgrades. The survey has the Nodes and each machine's upgrade. Throws
/// Error with all that is in the way.
FleetPlan plan_rollback(const MachinesFile& file, const Survey& survey,
                        const DrainChoices& choices);

/// The workers side by side, then the control planes one by one.
FleetPlan plan_reset_of_machines(const Survey& survey, bool clean_network);

}  // namespace kcluster
