#pragma once
#include <map>
#include <string>

#include "config/types.h"
#include "plan/pods/static_pod.h"

namespace kcluster {

/// Component -> its manifest's text as it lies on a node.
using Manifests = std::map<std::string, std::string>;

/// What a new manifest is held against, so that what people changed stays. Empty: nothing is here.
struct PodsHere {
  Manifests manifests;
  /// As kcluster generates them for the version that they run, by component: by the cluster's
  /// configuration, and without what it adds to Kubernetes' defaults.
  std::map<std::string, StaticPodPlan> configured, plain;
  /// false: they are of a minor before those that kcluster knows, whose probes were others.
  bool known = true;
  bool reset = false;  ///< --reset-manual-changes
  /// Whether the configuration's settings replace the defaults in a manifest. An upgrade to another
  /// version leaves them out, because the stored configuration may be stale.
  bool applies_configuration = true;
};

/// Pure. `settled`: the node's part of the cluster's configuration, of any version. Throws Error
/// for a manifest that is no YAML mapping.
PodsHere plan_pods_here(Manifests manifests, Config settled, Surroundings around, bool reset);

}  // namespace kcluster
