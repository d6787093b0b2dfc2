#pragma once
#include <set>
#include <string>
#include <vector>

#include "base/finding.h"
#include "kube/client.h"
#include "workloads/jobs.h"
#include "workloads/placement.h"

/// Who will notice a drain, and which drain cannot succeed.
namespace kcluster {

struct PlannedDrain {
  std::string node;
  std::set<std::string> beside = {};  ///< the nodes that are out of service at the same time
  bool permanent = false;             ///< the node is removed
  bool follows_hook = false;          ///< a user's program may make room first
  Seconds limit = Seconds::max();     ///< for its pods to stop
  std::string limit_flag = "--timeout";
};

/// An admission webhook that fails closed and is served by pods.
struct ServedWebhook {
  Json hook;          ///< its entry in the configuration
  std::string space;  ///< of its Service
  Json selector;      ///< that Service's, as a LabelSelector
  Json space_labels;  ///< of that namespace
};

struct WorkloadSurvey {
  Placement placement;
  std::vector<Json> budgets = {};
  std::vector<ServedWebhook> webhooks = {};
  std::map<WorkloadId, InterruptedJob> jobs = {};  ///< with their pods on all drained nodes
  /// By drained node: the longest grace period of each workload's pods there, ready or not.
  std::map<std::string, std::map<WorkloadId, Seconds>> grace_periods = {};
};

/// The Finding::about of a warning that data will be deleted. No plan may leave one out.
inline constexpr const char* kAboutEmptyDir = "emptyDir";

/// That warning for each workload among the pods, ready or not, that a drain of those nodes evicts.
std::vector<Finding> empty_dir_losses(const std::vector<PodSummary>& pods,
                                      const std::vector<PlannedDrain>& drains);

/// Pure. A warning is for a workload that will notice; an error is for a drain that cannot end,
/// that makes a Job fail, or after which the cluster cannot recover. A finding's name is the
/// object, its place the nodes.
std::vector<Finding> forecast_impact(const WorkloadSurvey& survey,
                                     const std::vector<PlannedDrain>& drains);

}  // namespace kcluster
