#pragma once
#include "config/join.h"
#include "kube/client.h"

namespace kcluster {

/// The cluster's settings (config/settings.h) as that member may read them: a worker does not get
/// kube-proxy's.
Json observe_settings(const Client& api, const JoinConfiguration& member);

}  // namespace kcluster
