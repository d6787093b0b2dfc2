#pragma once
#include <string>
#include <vector>

#include "base/json.h"

namespace kcluster {

/// A sentence about the PersistentVolumes that only this node can mount; "": there are none.
/// `volumes` are all of the cluster.
std::string volumes_lost_with(const Json& node, const std::vector<Json>& volumes);

}  // namespace kcluster
