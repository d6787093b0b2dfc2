#pragma once
#include <vector>

#include "base/finding.h"
#include "config/machines.h"
#include "plan/network_manifest.h"

namespace kcluster {

/// Those checks of `apply` that need only the file and what it refers to, although `apply` makes
/// them later. Throws Error (exit usage). Returns warnings of what only a new cluster or a new
/// machine is refused for.
std::vector<Finding> check_file_alone(const MachinesFile& file, PodNetwork network);

}  // namespace kcluster
