#pragma once
#include <vector>

#include "base/finding.h"
#include "host/files.h"
#include "host/system.h"

namespace kcluster {

/// A warning each if this node's API balancer or virtual IP's service still runs a program or
/// library that an update has replaced. needrestart leaves them alone. Only root can see this.
std::vector<Finding> pending_restarts(const Files& files, const System& system);

}  // namespace kcluster
