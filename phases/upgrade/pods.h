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

/// Of all pods that the upgrade writes.
std::vector<ManualChange> manual_changes(const UpgradePlan& plan);

/// By its image's tag; nullopt: the manifest has none.
std::optional<Version> etcd_version_in(const std::string& manifest);

/// The images that this node will run, in place of the configured ones.
PullPlan images_of_pods(const UpgradePlan& plan);

/// Replaces the configured images of CoreDNS and kube-proxy in the plan.
void set_addon_images(const std::vector<std::string>& images, UpgradePlan& plan);

}  // namespace kcluster
