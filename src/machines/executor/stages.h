#pragma once
#include <functional>
#include <string>

#include "machines/executor/checks.h"
#include "machines/executor/maintenance.h"

namespace kcluster {

/// What only the command or the executor can do at a stage.
struct StageCallbacks {
  std::function<void(const std::string& name)> checkpoint;
  std::function<void()> refresh_kubeconfig;
  CheckTimer& checks;  ///< times those of the actions
};

enum class RunOutcome { only_shown, stopped, complete, plans_again };

/// Runs the stages up to the first that plans again. Failures are left in the fleet, and what has
/// succeeded is added to the survey.
RunOutcome run_stages(const FleetPlan& plan, const StageCallbacks& callbacks, Members& members);

}  // namespace kcluster
