#pragma once
#include <optional>
#include <string>
#include <vector>

#include "base/json.h"
#include "phases/upgrade/plan/plan.h"
#include "plan/pods/manual_changes.h"

namespace kcluster {

/// A static pod as the new version has it.
struct UpgradedPod {
  std::string component;
  Json pod;
  std::string text;                   ///< of its manifest
  std::vector<ManualChange> changes;  ///< that were found in the one before
};

/// etcd's first, where it is upgraded. Throws Error (exit usage) when a patch does not fit.
std::vector<UpgradedPod> upgraded_pods(const UpgradePlan& plan);
/// With what people changed in the manifest before; `version`: the target's.
UpgradedPod upgraded_pod(const StaticPodPlan& plan, std::span<const PatchFile> patches,
                         const PodsHere& here, const std::string& version);

/// Of all pods that the upgrade writes.
std::vector<ManualChange> manual_changes(const UpgradePlan& plan);

/// By its image's tag; nullopt: the manifest has none.
std::optional<Version> etcd_version_in(const std::string& manifest);

/// The images that those pods run, in place of the configured ones.
PullPlan images_of_pods(const UpgradePlan& plan);

}  // namespace kcluster
