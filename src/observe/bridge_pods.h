#pragma once
#include <set>
#include <string>
#include <vector>

#include "cri/cri.h"
#include "host/files.h"

namespace kcluster {

/// The IDs of this node's sandboxes that hold an address of the built-in network.
std::set<std::string> sandboxes_on_bridge(const Files& files);
/// Those of them that the runtime still has.
std::vector<Sandbox> pods_on_bridge(const Files& files, const Cri& runtime);

}  // namespace kcluster
