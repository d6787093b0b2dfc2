#pragma once
#include <optional>
#include <string>

#include "status/cluster_status.h"
#include "status/last_backup.h"

namespace kcluster {

/// What `status -o prometheus` says of a node beside the cluster's status.
struct NodeUpkeep {
  std::optional<LastBackup> upload, drill;
  bool unfinished_command = false;  ///< one is running, or was interrupted
  bool reboot_required = false;
};

/// In Prometheus's text format. docs/monitoring.md lists the metrics.
std::string metrics_text(const ClusterStatus& status, const NodeUpkeep& upkeep, Time now);

}  // namespace kcluster
