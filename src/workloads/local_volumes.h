#pragma once
#include <string>
#include <vector>

#include "base/json.h"

namespace kcluster {

/// The name or host name of the one node that can mount that PersistentVolume; "": several can.
std::string only_node_of(const Json& volume);

/// A sentence about the PersistentVolumes that only this node can mount; "": there are none.
/// `volumes` are all of the cluster.
std::string volumes_lost_with(const Json& node, const std::vector<Json>& volumes);

}  // namespace kcluster
