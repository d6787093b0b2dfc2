#pragma once
#include <span>
#include <string>
#include <vector>

#include "base/report.h"
#include "phases/reconfigure/plan/change.h"
#include "plan/preflight.h"
#include "plan/reconfigure/settings.h"

namespace kcluster {

/// "settings": each with its old and new value; secrets are masked.
Result settings_result(std::span<const SettingChange> changes);

/// "change": the files and objects that change, what restarts, and for how long. 0 control planes:
/// their number is not known.
Result change_result(const NodeChange& change, std::size_t control_planes);

struct Follower {
  std::string node;
  NodeRole role = NodeRole::worker;
  std::vector<SettingChange> changes;  ///< that it lacks
};
/// "behind": the nodes that still need `kcluster reconfigure node`, in order.
Result followers_result(std::span<const Follower> followers);

}  // namespace kcluster
