#pragma once
#include <vector>

#include "base/finding.h"
#include "kube/client.h"

namespace kcluster {

/// New test pods may work while older ones have lost their network, as after a node's bridge was
/// created again. Those stay Ready unless they have probes. One finding for each such node.
/// `proxy` is the API server, with a timeout above the three seconds in which ARP gives up.
std::vector<Finding> pods_without_network(const Client& api, const Http& proxy);

}  // namespace kcluster
