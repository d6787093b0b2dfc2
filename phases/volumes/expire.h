#pragma once
#include <functional>
#include <string>
#include <vector>

#include "workloads/kept_volumes.h"

namespace kcluster {

/// Hands the deleted volumes that are due to the provisioner, and returns them. Several control
/// planes may do so at once. `history` gives etcd's cluster ID; it is only called if the cluster
/// keeps deleted volumes, and its Error leaves them all as they are.
std::vector<KeptVolume> expire_volumes(const std::function<std::string()>& history, Time now,
                                       Client& api);

}  // namespace kcluster
