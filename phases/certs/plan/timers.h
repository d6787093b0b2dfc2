#pragma once
#include <string>

#include "machines/plan/fleet_plan.h"

/// The timers for certificates that a Machines file asks for.
namespace kcluster {

struct SetCertificateTimer : RunsCommand {
  std::string timer;
  bool is_wanted = true;
  NotYet missing(ActionRun& run) const;
};

/// Does the approval timer's work at once, so that `kubectl logs` works when `apply` has ended.
struct ApproveNewKubelets {
  static constexpr const char* kUncheckedBecause =
      "it only saves the wait for the timer, and `check` tries each kubelet";

  void run(ActionRun& run) const;
};

/// For `renewCertificates`. A timer that is there keeps its schedule and options.
FleetLane plan_renewal_timer(const SeenMachine& machine, const MachinesFile& file);

/// For the hardened profile and metrics-server. With the profile, `init` and `join` install it.
FleetLane plan_approval_timer(const SeenMachine& machine, const MachinesFile& file);

/// For the end of a plan that adds nodes.
FleetLane plan_first_approvals(const MachinesFile& file, const Survey& survey,
                               const FleetPlan& plan);

}  // namespace kcluster
