#pragma once
#include <optional>
#include <span>

#include "base/finding.h"
#include "kube/client.h"
#include "ports/read_ports.h"
#include "status/cluster_status.h"

namespace kcluster {

/// For a control plane whose API server got no response from that node's kubelet. Returns an error
/// if the kubelet's port accepts no connection from here although the kubelet renews its Lease.
/// That takes up to 15 s. Returns nullopt for a kubelet that is only busy, or a node that is off.
std::optional<Finding> blocked_kubelet(const NodeStatus& node, std::span<const NodeStatus> all,
                                       const Client& api, const ReadPorts& ports);

}  // namespace kcluster
