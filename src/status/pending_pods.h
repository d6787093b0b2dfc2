#pragma once
#include <optional>
#include <string>
#include <vector>

#include "base/finding.h"
#include "kube/client.h"

/// Pods that do not start, in any namespace. The functions throw as Client does.
namespace kcluster {

/// The first few that have been Pending for a while, with the newest word of the scheduler or the
/// kubelet. A finding's name is the pod's, and its place is the pod's node.
struct PendingPods {
  std::vector<Finding> without_sandbox;  ///< their node cannot start any pod, as a rule
  std::vector<Finding> unscheduled;      ///< the scheduler has not even looked at them
  std::vector<Finding> others;           ///< most likely the pod itself is at fault
};
/// `node`: only those of that node, as its kubelet may ask; "": all.
PendingPods pending_pods(const std::string& node, const Client& api, Time now);

/// If every node that could take an ordinary pod is cordoned or tainted: an error while a pod waits
/// for one, else a warning.
std::optional<Finding> no_schedulable_node(const Client& api);

}  // namespace kcluster
