#pragma once
#include "base/json.h"
#include "phases/upgrade/plan/plan.h"

namespace kcluster {

/// What an upgrade was settled from, so that it is continued and undone as it was begun, whatever
/// still answers then. Of secrets it has what stands in the manifests of static pods.
struct SavedUpgrade {
  UpgradeOrigin seen;
  UpgradeSettings choices;
};

Json to_json(const SavedUpgrade& saved);
/// Throws Error for what to_json did not make.
SavedUpgrade parse_saved_upgrade(const Json& root);

}  // namespace kcluster
