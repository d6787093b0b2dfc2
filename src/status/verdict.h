#pragma once
#include <optional>
#include <string>
#include <vector>

#include "status/cluster_status.h"

namespace kcluster {

/// A cluster's health in one word. unknown: nothing is known to be wrong, but not all answered,
/// or a command with -f is restarting something.
enum class ClusterHealth { healthy, unknown, degraded, down };

struct ClusterVerdict {
  ClusterHealth health = ClusterHealth::healthy;
  std::vector<std::string> why;  ///< one sentence for each reason of that word, without full stops
};

/// What is known to be wrong counts before what is not known. While parts are pending: of the rest.
ClusterVerdict judge(const ClusterStatus& status, Time now);

std::string health_name(ClusterHealth health);  ///< "healthy", "unknown", "degraded", "down"

/// The reason among a verdict's that says so; nullopt also if members have only timed out.
std::optional<std::string> lost_quorum(const ClusterStatus& status);

/// The reasons that are about etcd as a whole: its lost quorum, and why it could not be asked.
std::vector<std::string> etcd_faults(const ClusterStatus& status);

/// Those that are no unhealthy node, component or etcd member, each with its remedy.
std::vector<std::string> problems_beyond_parts(const ClusterStatus& status, Time now);

/// By node, what the cluster would be without if that one machine were lost. Empty for a single
/// node.
std::map<std::string, std::vector<std::string>> single_points_of_failure(
    const ClusterStatus& status);

}  // namespace kcluster
