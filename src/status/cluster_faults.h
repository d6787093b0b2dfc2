#pragma once
#include <vector>

#include "base/finding.h"
#include "kube/client.h"
#include "status/cluster_status.h"
#include "status/time_left.h"

namespace kcluster {

/// One finding for each address under which several ready nodes are registered.
std::vector<Finding> shared_addresses(const std::vector<NodeStatus>& nodes);

/// Whether it has an address from the pod network, and is not being deleted.
bool has_own_address(const Json& pod);

/// One finding for each address that several running pods have.
std::vector<Finding> shared_pod_addresses(const Client& api);

/// The aggregated APIs, such as metrics-server's, that the API server cannot reach. One whose pods
/// are still starting is only a warning.
std::vector<Finding> unavailable_apis(const Client& api, Time now);

struct TriedKubelets {
  std::vector<Finding> faults;    ///< a finding's place is the node
  std::vector<std::string> late;  ///< the nodes that have not responded in time
};

/// Whether the API server reaches the kubelets of the ready nodes, of a sample if there are many.
/// Nothing is found if the user may not ask that.
TriedKubelets try_kubelets(std::vector<NodeStatus> nodes, const Http& api, const TimeLeft& time);

}  // namespace kcluster
