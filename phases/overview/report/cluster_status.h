#pragma once
#include <vector>

#include "base/report.h"
#include "host/clock.h"
#include "status/cluster_status.h"

namespace kcluster {

/// How the text shows more than 50 nodes. The JSON always has all.
enum class NodeRows { summarized, all };

/// Each part of the status as a result; docs/schemas/v1/status.json has their fields.
std::vector<Result> cluster_status_results(const ClusterStatus& status, Time now,
                                           NodeRows rows = NodeRows::summarized);

/// For the list "missingProtections" of those results; "" if it is empty.
std::string missing_protections_line(const Json& missing);

}  // namespace kcluster
