#pragma once
#include "observe/node.h"
#include "plan/versions/seen.h"
#include "status/cluster_status.h"

namespace kcluster {

/// What runs in the cluster and what an upgrade has to mind, by asking its API servers, its etcd
/// and this node. What does not answer is absent and named in `unseen`, never a failure.
SeenUpgrade observe_upgrade(const StatusQuery& query, const OpenCri& cri);

}  // namespace kcluster
