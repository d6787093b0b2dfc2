#pragma once
#include "diagnosis/health_finding.h"
#include "kube/client.h"
#include "status/cluster_status.h"

namespace kcluster {

/// The claims whose data were on a node that is gone, and the workloads whose pods are refused or
/// find no node. `nodes` are all of the cluster. Throws as Client does.
HealthFindings workload_findings(const std::vector<NodeStatus>& nodes, const Client& api, Time now);

}  // namespace kcluster
