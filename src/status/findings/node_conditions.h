#pragma once
#include "diagnosis/health_finding.h"
#include "status/cluster_status.h"

namespace kcluster {

/// The nodes under pressure, and the kubelets whose version the API server does not support.
HealthFindings condition_findings(const ClusterStatus& status);

}  // namespace kcluster
