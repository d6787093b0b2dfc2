#pragma once
#include <vector>

#include "base/finding.h"
#include "kube/client.h"
#include "plan/machines/survey.h"

/// The add-ons that a file chooses by their names.
namespace kcluster {

/// Completes and adapts the published manifests that it has read.
void complete_named_addon(ListedAddon& addon, const MachinesFile& file);

/// local-path is the default StorageClass unless the cluster has another.
void keep_default_storage_class(const Client& api, std::vector<ListedAddon>& addons);

/// MetalLB's addresses that no machine could answer for, or that the cluster uses itself.
std::vector<Finding> named_addon_faults(const MachinesFile& file, const Survey& survey);

}  // namespace kcluster
