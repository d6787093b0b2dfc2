#pragma once
#include <set>

#include "phases/reboot/plan/fleet.h"
#include "phases/reboot/plan/package_update.h"

/// `kcluster reboot --update`.
namespace kcluster {

/// So that no update is blamed for a fault that was there before.
struct CheckBeforeUpdate {
  static constexpr const char* kUncheckedBecause = "it is a check itself";
  std::set<std::string> machines;
  void run(ActionRun& run) const;
};

struct DownloadUpdate {
  PackageUpdate update;
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// Installs it and checks the node, or takes it back and throws. Its output says whether it has
/// "updated" and "rebooted".
struct UpdateMachine {
  PackageUpdate update;
  bool reboots = false;    ///< else only if the machine then asks for it
  bool can_reboot = true;  ///< false: it runs this command
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// The machines that have an entry in `updates`: first an interrupted one, then the workers, then
/// the control planes that matter least.
std::vector<const SeenMachine*> update_order(const Survey& survey, const PackageUpdates& updates,
                                             const std::string& own_machine);

/// A machine without an entry in `updates` is left out, or cannot be reached.
FleetPlan plan_update(const Survey& survey, const RebootOptions& options,
                      const PackageUpdates& updates);

}  // namespace kcluster
