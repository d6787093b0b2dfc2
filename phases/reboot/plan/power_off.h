#pragma once
#include "phases/reboot/plan/fleet.h"

/// `kcluster reboot --off`.
namespace kcluster {

/// For a cluster without a timer for its backups.
struct BackUpBeforePowerOff {
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// Stops the kubelet, and the pods that a drain would evict. Its output says whether it "isOff", or
/// that this "follows" once the command has ended.
struct SwitchOff {
  bool at_once = true;
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

FleetPlan plan_power_off(const Survey& survey, const RebootOptions& options,
                         const std::set<std::string>& left_out);

}  // namespace kcluster
