#pragma once
#include <map>

#include "diagnosis/health_finding.h"
#include "kube/client.h"
#include "status/cluster_status.h"

namespace kcluster {

/// By "NODE:DIRECTORY". A disk's limit is where a kubelet begins to evict by default.
using DiskFills = std::map<std::string, Fill>;

/// The file systems of this node's kubelet, images and etcd, each once.
DiskFills own_disks(const std::string& node, const Files& files);
/// The kubelet's file system on each of these nodes, as far as they respond.
DiskFills disks_of_nodes(const std::vector<std::string>& nodes, const Client& api);

/// The other nodes whose last samples give a forecast, and whose disks are worth a request.
std::vector<std::string> nodes_filling_up(const ClusterStatus& status);

/// The disks that are nearly full, or that will be within a month.
HealthFindings disk_findings(const DiskFills& disks, const ClusterStatus& status, Time now);

/// The large things on this node that nothing needs, the largest first. It runs `du`.
std::vector<Removable> find_removables(const Files& files, const System& system);

/// For a node that is short of disk space.
Remedy disk_remedy(const std::string& node, const ClusterStatus& status);

}  // namespace kcluster
