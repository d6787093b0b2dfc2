#pragma once
#include "ports/ports.h"
#include "status/cluster_status.h"

namespace kcluster {

/// One run of the monitor's timer on a control plane. It sends the news. Once an hour it also notes
/// the sizes of etcd and the disks, and defragments etcd if nobody will notice. On a worker it
/// only reports that worker's findings.
void run_monitor_round(const ClusterStatus& status, Ports& ports);

}  // namespace kcluster
