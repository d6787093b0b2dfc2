#pragma once
#include "kube/client.h"
#include "plan/cluster.h"
#include "ports/ports.h"

namespace kcluster {

/// none: nothing. bridge: shares in the cluster that its pods are bridged and does this node's part
/// (phases/network/bridge.h); waits for the node's range. manifest: applies the objects
/// server-side, each once the cluster serves its kind, and waits until a pod gets an address.
void pod_network(const PodNetworkPlan& plan, Client& api, Ports& ports);

}  // namespace kcluster
