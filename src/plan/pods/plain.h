#pragma once
#include "config/types.h"

namespace kcluster {

/// The configuration without what it adds to Kubernetes' own static pods.
Config without_extras(Config config);

}  // namespace kcluster
