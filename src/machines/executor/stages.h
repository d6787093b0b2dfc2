#pragma once
#include <functional>
#include <string>

#include "machines/executor/maintenance.h"

namespace kcluster {

/// A command's own part of a run.
struct Handlers {
  /// Carries out an action of a kind that the executor does not know. Lanes call it side by side.
  std::function<void(const MachineAction&, Maintenance&)> act = {};
  std::function<void(const std::string& checkpoint)> checkpoint = {};
};

enum class RunOutcome { stopped, complete, plans_again };

/// Runs the stages up to the first that plans again. Failures are left in the fleet, and what has
/// succeeded is added to the survey.
RunOutcome run_stages(const FleetPlan& plan, const Handlers& handlers, Members& members,
                      const std::function<void()>& refresh_kubeconfig);

}  // namespace kcluster
