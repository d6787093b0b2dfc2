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

/// For `renewCertificates`. A timer that is there keeps its schedule and options.
FleetLane plan_renewal_timer(const SeenMachine& machine, const MachinesFile& file);

/// For the hardened profile and metrics-server. With the profile, `init` and `join` install it.
FleetLane plan_approval_timer(const SeenMachine& machine, const MachinesFile& file);

}  // namespace kcluster
