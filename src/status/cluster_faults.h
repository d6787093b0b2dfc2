#pragma once
#include <vector>

#include "base/finding.h"
#include "kube/client.h"
#include "status/cluster_status.h"

namespace kcluster {

/// One finding for each address under which several ready nodes are registered.
std::vector<Finding> shared_addresses(const std::vector<NodeStatus>& nodes);

/// The aggregated APIs, such as metrics-server's, that the API server cannot reach.
std::vector<Finding> unavailable_apis(const Client& api);

}  // namespace kcluster
