#pragma once
#include <map>
#include <optional>
#include <vector>

#include "base/finding.h"
#include "kube/client.h"
#include "workloads/pods.h"

/// Kubernetes counts an evicted pod of a Job as a failure, and a Job allows only so many.
namespace kcluster {

struct InterruptedJob {
  Json job;                ///< null: it is gone, or these credentials may not read it
  std::vector<Json> pods;  ///< those that are about to be evicted
};

/// The Jobs that own any of these pods. Pods that are already terminating do not count.
std::map<WorkloadId, InterruptedJob> interrupted_jobs(const std::vector<Json>& pods,
                                                      const Client& api);

/// Pure. An error if evicting those pods makes the Job fail for good; nullopt: they start over.
std::optional<Finding> failure_by_eviction(const InterruptedJob& interrupted);

}  // namespace kcluster
