#pragma once
#include "machines/executor/members.h"
#include "plan/machines/recovery.h"

namespace kcluster {

/// Once the restored control plane runs, the cluster's Nodes are those of the backup's time. These
/// make them those of the machines that there are.

/// Deletes the Nodes of machines that will join again, and of control planes that are not in the
/// file; with `prune`, of all that are not. The former keep their labels and taints.
void remove_lost_nodes(const ClusterRecovery& recovery, bool prune, Members& members);

/// Restarts a worker's kubelet, or gives it the cluster's new address, and waits for its Node.
void reconnect_node(const std::string& name, const ClusterRecovery& recovery, Members& members);

/// Waits for the Nodes of the restored control planes. Unless the restore is being undone, it then
/// recreates the surviving workers' pods whose address the data may give to others, and gives the
/// control planes that will join the files that the cluster's flags and volumes name.
void complete_restore(const ClusterRecovery& recovery, Members& members);

}  // namespace kcluster
