#pragma once
#include <map>
#include <set>
#include <string>
#include <vector>

#include "workloads/pods.h"

namespace kcluster {

/// Where a cluster's pods run, and where they may run.
struct Placement {
  std::map<std::string, Json> nodes;
  std::vector<PodSummary> pods;  ///< without those that have finished or are terminating
  /// The node selector terms of volumes that only some nodes have, by "NAMESPACE/CLAIM".
  std::map<std::string, Json> volume_terms = {};
};

/// Whether the node is ready and open, and the pod's tolerations and node selectors allow it.
bool may_run_on(const PodSummary& pod, const Json& node);

/// An estimate of the scheduler's work. It knows taints, node selectors and affinity, required
/// anti-affinity, requests, host ports and local volumes. What it does not know counts as fitting.
class Rescheduling {
 public:
  explicit Rescheduling(const Placement& cluster);

  /// The node's pods that would find no other place while the `closed` nodes take none, each with
  /// the reason.
  std::map<const PodSummary*, std::string> stranded(const std::string& node,
                                                    const std::set<std::string>& closed) const;

  /// The other nodes that could take the pod.
  std::vector<std::string> destinations(const PodSummary& pod) const;

 private:
  using Pods = std::vector<const PodSummary*>;
  /// In the order in which they are checked.
  enum class Obstacle { node, volume, anti_affinity, host_port, room, none };

  Obstacle obstacle(const PodSummary& pod, const Json& node, const Pods& arrived) const;
  bool repels(const PodSummary& pod, const Json& node, const Pods& neighbours) const;

  const Placement& cluster_;
  std::map<std::string, Pods> by_node_;
};

}  // namespace kcluster
