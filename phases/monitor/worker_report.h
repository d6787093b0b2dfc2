#pragma once
#include <string>

#include "kube/client.h"
#include "status/cluster_status.h"

/// A worker never gets the URLs of `notify`. It writes its own findings into an annotation of its
/// Node, and the control planes send them.
namespace kcluster {

/// The annotation's new value; "": the present one says the same, and is recent.
std::string due_worker_report(const ClusterStatus& status, Time now);

/// `api` has the kubelet's credentials.
void publish_worker_report(const ClusterStatus& status, Time now, Client api);

/// What a worker has reported about itself. Its words are hostile until checked.
HealthFindings reported_findings(const NodeStatus& worker, Time now);

}  // namespace kcluster
