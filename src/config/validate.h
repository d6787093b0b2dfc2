#pragma once
#include <vector>

#include "base/finding.h"
#include "config/types.h"

namespace kcluster {

/// Some rules keep a new cluster from a bad start, but a cluster may well run against them. For one
/// that exists, or may exist, they are warnings.
enum class ClusterIs { existing, planned };

/// The remedy for ranges and names that cannot change once a cluster runs.
inline constexpr const char* kMayKeepIt = "a cluster that runs with it can keep it";

/// All faults of the values, by kubeadm's rules and a few of ours, named by key path and without a
/// place. What is still empty because it depends on the node is no fault, so it can be asked before
/// and after settle(). Findings of weight warning are worth saying, no more.
std::vector<Finding> validate(const Config& config, ClusterIs state = ClusterIs::existing);

/// The errors that a planned cluster would have.
std::vector<Finding> faults_of_new_cluster(const ClusterConfiguration& cluster);

}  // namespace kcluster
