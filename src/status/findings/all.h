#pragma once
#include "diagnosis/health_finding.h"
#include "status/cluster_status.h"

namespace kcluster {

/// The unhealthy components, nodes and etcd members. The tables of `status` show them as well.
HealthFindings findings_of_parts(const ClusterStatus& status);

/// All the others, the problems first. One cause has one finding.
HealthFindings findings_beyond_parts(const ClusterStatus& status, Time now);

/// Both, each key once.
HealthFindings all_findings(const ClusterStatus& status, Time now);

}  // namespace kcluster
