#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace kcluster {

/// What a run does about local-path's deleted volumes, besides the add-on's own objects.
struct VolumePlan {
  std::optional<bool> keeps = {};  ///< them, after the run; nullopt: the run leaves that alone
  /// The volumes in use whose reclaim policy changes, each with its claim.
  std::map<std::string, std::string> switched = {};
  bool replaces_class = false;  ///< its reclaim policy cannot be changed in place
  std::vector<std::string> warnings = {};
};

}  // namespace kcluster
