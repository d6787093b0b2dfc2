#pragma once
#include <vector>

#include "base/finding.h"
#include "base/report.h"

namespace kcluster {

/// Who will notice a plan's drains (workloads/impact.h).
Result impact_result(const std::vector<Finding>& impact);

}  // namespace kcluster
