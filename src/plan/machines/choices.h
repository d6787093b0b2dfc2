#pragma once
#include <string>
#include <vector>

#include "plan/machines/addons.h"

/// The flags of commands with -f that their planners depend on.
namespace kcluster {

struct DrainChoices {
  std::string batch = "10%";    ///< of the workers, or a number
  bool force = false;           ///< also evicts pods without a controller
  std::string timeout = "10m";  ///< for a drain, and again for the node to come back
  std::string workload_timeout = {};
};

struct ApplyChoices {
  DrainChoices drain = {};
  bool prune = false;
  std::vector<std::string> replace = {};  ///< nodes whose machines were reinstalled or are lost
  AddonChoices addons = {};
};

}  // namespace kcluster
