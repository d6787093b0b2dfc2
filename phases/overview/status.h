#pragma once
#include <string>

#include "phases/overview/report/cluster_status.h"
#include "ports/ports.h"
#include "status/cluster_status.h"

namespace kcluster {

/// All that `status` knows, with every finding. `kubeconfig` is "" for the usual one.
ClusterStatus observe_status(const std::string& kubeconfig, Millis timeout, const ShowSoon& soon,
                             const Ports& ports);

/// Looks at the cluster and at this node, and replaces the report's results with what it found.
/// `kubeconfig` is empty to search for one as kubeadm does.
ClusterStatus report_status(const std::string& kubeconfig, Millis timeout, NodeRows rows,
                            const ShowSoon& soon, Ports& ports);

}  // namespace kcluster
