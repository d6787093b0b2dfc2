#pragma once
#include <optional>
#include <string>
#include <vector>

#include "workloads/impact.h"

namespace kcluster {

/// forecast_impact() for the live cluster, with an error for each evicted workload whose new pods
/// the API server would refuse. It only reads, and sends dry runs.
std::vector<Finding> survey_impact(const std::vector<PlannedDrain>& drains, Client& api);

/// The same error for a workload whose pods an update replaces; nullopt: they are admitted.
std::optional<Finding> refused_update(const WorkloadId& workload, Client& api);

}  // namespace kcluster
