#pragma once
#include <string>

#include "kube/kubeconfig.h"
#include "phases/upgrade/plan/plan.h"
#include "plan/pods/static_pod.h"
#include "plan/preflight.h"
#include "ports/ports.h"

namespace kcluster {

/// The cluster as it is, asked as that user; what does not answer is named in `unseen`.
/// Throws Error when no API server answers or it keeps no ClusterConfiguration.
SeenUpgrade look_before_upgrade(const Kubeconfig& cluster, const Ports& observed);

/// The same, but a control plane that has just joined or restarted gets a minute to become healthy.
SeenUpgrade look_once_settled(const Kubeconfig& cluster, const Ports& observed);

/// This node's part of the stored configuration, for a version.
struct UpgradeView {
  Config config;
  Surroundings around;
};
UpgradeView upgrade_view(const SeenUpgrade& seen, const std::string& version,
                         const Ports& observed);

/// plan_upgrade() with the configuration that this node's kubelet has now.
UpgradePlan plan_on_node(const UpgradeSpec& spec, const UpgradeView& view,
                         const UpgradeOrigin& origin, const UpgradeSettings& choices,
                         const Files& files);

/// What `upgrade apply` would plan here, for the commands that only show it.
UpgradePlan preview_plan(const SeenUpgrade& seen, const std::string& version,
                         const UpgradeSettings& choices, const Ports& observed);

/// What upgrade_checks() compare with. `present`: the view of the version that is configured now.
CheckPlan upgrade_check_plan(const UpgradeView& present, SeenUpgrade seen, const Version& target,
                             const UpgradeChoices& choices, const Ports& observed);

}  // namespace kcluster
