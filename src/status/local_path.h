#pragma once
#include <optional>
#include <string>
#include <vector>

#include "workloads/kept_volumes.h"

namespace kcluster {

/// What becomes of the deleted volumes of the StorageClass local-path.
struct LocalPathStatus {
  bool erases_at_once = false;
  std::string keep = {};  ///< such as "7d"; "": kcluster removes none of them
  std::vector<KeptVolume> kept = {};
  std::vector<std::string> warnings = {};
};

/// nullopt: the cluster has no such class.
std::optional<LocalPathStatus> look_at_local_path(const Client& api, Time now);

}  // namespace kcluster
