#pragma once
#include <vector>

#include "base/json.h"
#include "status/cluster_status.h"

namespace kcluster {

/// On a worker's Node (phases/monitor/worker_report.h).
inline constexpr const char* kReportAnnotation = "kcluster.dev/findings";

NodeStatus node_status(const Json& node);
/// Of a NodeList, by name; what the API server left out is empty.
std::vector<NodeStatus> node_statuses(const Json& list);

}  // namespace kcluster
