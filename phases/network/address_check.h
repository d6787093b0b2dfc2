#pragma once
#include "host/clock.h"
#include "kube/client.h"
#include "plan/cluster.h"

namespace kcluster {

/// Runs a pod on the plan's node until the network has given it an address, and deletes it.
/// Where the manifests name ranges, the address must lie in one of them or in podSubnet. Then it
/// waits for the network's own pod on that node, since Calico's plugin gives addresses without it.
/// Throws Error at the plan's limit.
void await_pod_address(const PodNetworkPlan& plan, Client& api, const Clock& clock);

}  // namespace kcluster
