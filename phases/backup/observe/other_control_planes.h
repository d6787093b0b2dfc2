#pragma once
#include <string>
#include <vector>

#include "kube/client.h"

namespace kcluster {

/// A backup has the manifests of one node. This gives a sentence for each other control plane whose
/// static pods have something that those of `node` lack. It compares their mirror pods, and shows
/// no values. Throws Error if the API does not respond.
std::vector<std::string> edits_of_other_control_planes(const std::string& node, const Client& api);

}  // namespace kcluster
