#pragma once
#include "machines/maintenance.h"

namespace kcluster {

/// `upgrade rollback -f`: the kubelets first, as none may be newer than its API server, then the
/// control planes in the reverse order of their upgrades.
void roll_back_cluster(const DrainChoices& choices, Members& members);

}  // namespace kcluster
