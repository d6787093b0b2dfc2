#pragma once
#include <vector>

#include "base/json.h"
#include "plan/kubelet.h"
#include "plan/pods/manual_changes.h"

namespace kcluster {

struct MergedKubelet {
  Json config;
  std::vector<ManualChange> changes;  ///< kept and not kept
};

/// The node's configuration with the new version's changes (manifest/merge.h), and with as much of
/// the cluster's as KubeletEdits says. Patches and the machine's own settings count more. A node
/// that has none gets the cluster's.
/// Throws Error (exit usage) when a patch does not fit.
MergedKubelet merge_kubelet(const KubeletPlan& plan);

}  // namespace kcluster
