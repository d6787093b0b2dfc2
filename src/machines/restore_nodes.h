#pragma once
#include "machines/members.h"
#include "plan/machines/recovery.h"

namespace kcluster {

/// Once the restored control plane runs, the cluster's Nodes are those of the backup's time. These
/// make them those of the machines that there are.

/// Deletes the Nodes of machines that will join again, and of control planes that are not in the
/// file; with `prune`, of all that are not. The former keep their labels and taints.
void remove_lost_nodes(const ClusterRecovery& recovery, bool prune, Members& members);

/// Restarts the workers' kubelets, or gives them the cluster's new address, and waits until every
/// member has a Node. A worker that fails is left in the fleet.
void reconnect_nodes(const ClusterRecovery& recovery, Members& members);

/// Recreates the surviving workers' pods whose address the restored data may give to others.
void check_pod_addresses(const ClusterRecovery& recovery, Members& members);

/// Gives the control planes that will join the files that the cluster's flags and volumes name.
void copy_cluster_files(const ClusterRecovery& recovery, Members& members);

}  // namespace kcluster
