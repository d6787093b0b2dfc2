#pragma once
#include "workflow/runner.h"

namespace kcluster {

/// The only place that knows the journals and the phases of all features.
Catalog feature_catalog();

}  // namespace kcluster
