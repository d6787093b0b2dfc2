#pragma once
#include <string>
#include <vector>

#include "base/json.h"

namespace kcluster {

/// The objects in the directories crds/ of a packaged chart and of its subcharts. `name` is for
/// messages. Throws Error for a damaged or oversized archive, and for files that hold no objects.
std::vector<Json> chart_definitions(const std::string& archive, const std::string& name);

}  // namespace kcluster
