#pragma once
#include <string>
#include <vector>

#include "base/finding.h"
#include "base/report.h"
#include "phases/upgrade/plan/order.h"
#include "phases/upgrade/plan/path.h"
#include "plan/pods/manual_changes.h"
#include "plan/versions/seen.h"
#include "plan/versions/versions.h"

namespace kcluster {

/// One version that the cluster can be brought to, and all that comes with it.
struct UpgradeOffer {
  PossibleUpgrade upgrade;
  std::vector<ComponentUpgrade> components;
  std::vector<UpgradeTurn> turns;
  std::vector<Checked> checks;  ///< with the ignored ones as warnings
  std::vector<ManualChange> manual_changes;  ///< of this node's manifests and kubelet
  std::vector<UpgradeStep> path = {};        ///< if it leads through other minor versions
};

/// The result of `kcluster upgrade plan`: kubeadm's UpgradePlan (output.kubeadm.k8s.io/v1alpha3)
/// with keys of our own beside its own. `known` says which minors there are to choose from.
std::vector<Result> upgrade_plan_results(const SeenUpgrade& seen,
                                         const std::vector<UpgradeOffer>& offers,
                                         const std::string& known);

}  // namespace kcluster
