#pragma once
#include "kube/client.h"
#include "plan/cluster.h"
#include "ports/ports.h"
#include "status/pod_network.h"

namespace kcluster {

/// Server-side: definitions and namespaces first, the others in their order. An object waits up to
/// `limit` for its kind, which an operator may create; with a limit of 0 it is only named.
void apply_objects(const std::vector<NetworkManifest>& manifests, const std::string& manager,
                   Duration limit, Client& api, const Clock& clock, const Tell& tell);

/// Objects with a lower rank are applied first, because others need them: kinds, then namespaces.
int apply_rank(const Json& object);

/// none: nothing. bridge: shares in the cluster that its pods are bridged and does this node's part
/// (phases/network/bridge.h); waits for the node's range. manifest: applies the objects
/// server-side, each once the cluster serves its kind, and waits until a pod gets an address.
/// A failure names the network's pods that do not run, with their last words from `logs`; by
/// default from this node's files.
void pod_network(const PodNetworkPlan& plan, Client& api, Ports& ports, const LogTail& logs = {});

/// The ConfigMap that says which manifests of a pod network were applied.
Json network_receipt(const PodNetwork& network);

}  // namespace kcluster
