#pragma once
#include <string>

#include "diagnosis/health_finding.h"
#include "status/cluster_status.h"

/// A command with -f restarts components, drains nodes and reboots machines. While it runs, what
/// those steps cause is maintenance and no finding, and the cluster's health is unknown.
namespace kcluster {

bool is_maintenance(const HealthFinding& finding, const ClusterStatus& status);

/// all_findings() without the maintenance.
HealthFindings lasting_findings(const ClusterStatus& status, Time now);

/// One sentence that names the command and what is down meanwhile; "": nothing is.
std::string maintenance_text(const ClusterStatus& status, Time now);

}  // namespace kcluster
