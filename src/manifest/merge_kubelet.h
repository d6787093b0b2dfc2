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

/// The plan's configuration with its patches, and with what was changed by hand on the node: each
/// value there that is not kubeadm's default. Patches and the machine's own settings count more.
/// Throws Error (exit usage) when a patch does not fit.
MergedKubelet merge_kubelet(const KubeletPlan& plan);

}  // namespace kcluster
