#pragma once
#include <string>

#include "config/machines.h"
#include "machines/plan/fleet_plan.h"
#include "phases/setup/plan/fleet.h"
#include "phases/upgrade/plan/fleet_path.h"

namespace kcluster {

struct DownloadKubelet {
  static constexpr const char* kUncheckedBecause =
      "it only saves time, and the installation is checked";

  std::string version;
  void run(ActionRun& run) const;
};

struct DownloadRuntime {
  static constexpr const char* kUncheckedBecause =
      "it only saves time, and the installation is checked";

  RuntimeUpgrade upgrade;
  void run(ActionRun& run) const;
};

/// To the patch release that its next minor version needs.
struct UpgradeEtcd {
  std::string tag;  ///< "": only finishes an interrupted one
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// kube-proxy first, and CoreDNS once every new kube-proxy works. After a restart of the only API
/// server, an old kube-proxy may not learn for a minute that CoreDNS's pods have moved.
struct UpgradeAddons {
  std::string version;  ///< that the control planes run
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

struct UpgradeControlPlane {
  /// Who upgrades CoreDNS and kube-proxy: the last control plane's own upgrade, UpgradeAddons at
  /// the end of this action, or a later step.
  enum class Addons { included, afterwards, deferred };

  std::string version;
  bool leads = false;  ///< with `upgrade apply`; the others run `upgrade node`
  Addons addons = Addons::included;
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// Of containerd, on a drained node.
struct UpgradeRuntime {
  RuntimeUpgrade upgrade;
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// On a drained node: after containerd, or together with CRI-O. If the new kubelet does not come
/// up, the old one is installed again, and so is its CRI-O.
struct UpgradeKubelet {
  std::string version;
  std::optional<RuntimeUpgrade> runtime = {};
  bool keeps_pods = false;  ///< the node is not drained, and a container that restarts is named
  void run(ActionRun& run) const;
  NotYet missing(ActionRun& run) const;
};

/// The bundle's images for all steps, and those that a rollback of the first would need.
LoadBundle plan_bundled_images(const SeenMachine& machine, const MachinesFile& file,
                               const Survey& survey, const FleetUpgrade& upgrade);

/// The packages and images of all steps, which a machine fetches before anything stops.
FleetLane plan_downloads(const SeenMachine& machine, const MachinesFile& file, const Survey& survey,
                         const FleetUpgrade& upgrade);

/// Appends the stages of all steps of the upgrade. The first upgrade of a control plane, and
/// of each kubelet, gets a check that looks at the whole path.
void add_upgrade_stages(const MachinesFile& file, const Survey& survey, const FleetUpgrade& upgrade,
                        const std::string& batch, FleetPlan& plan);

}  // namespace kcluster
