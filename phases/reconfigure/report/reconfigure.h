#pragma once
#include <map>
#include <span>
#include <string>
#include <vector>

#include "base/report.h"
#include "phases/reconfigure/plan/change.h"
#include "plan/preflight.h"
#include "plan/reconfigure/settings.h"

namespace kcluster {

/// "KEY: FROM -> TO", for an item of settings_result()'s value.
std::string setting_line(const Json& change);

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

/// Without words.
Result node_settings_result(const std::map<std::string, std::vector<SettingChange>>& by_node);
/// The table of apply's plan, with the machines of each change. `stored` is the value of a
/// settings_result(), and `by_node` that of a node_settings_result().
std::string fleet_settings_text(const Json& stored, const Json& by_node);
/// One line that says where the stored value stands, and what `runner` has instead. Masked.
std::string stale_words(const SettingChange& change, const std::string& runner);

}  // namespace kcluster
