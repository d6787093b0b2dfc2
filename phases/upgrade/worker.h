#pragma once
#include <span>
#include <string>

#include "phases/upgrade/plan/plan.h"
#include "phases/upgrade/request.h"
#include "workflow/runner.h"

namespace kcluster {

/// A worker follows its control planes: the kubelet's configuration, no more. Its part of the
/// cluster's configuration is read as the kubelet may read it.
struct WorkerUpgrade {
  std::string version;
  KubeletPlan kubelet;
  PullPlan pull;  ///< what comes out of a bundle, else nothing
  std::string cri_socket;
};

WorkerUpgrade look_at_worker(const UpgradeRequest& wanted, const Ports& observed);

/// What `upgrade node` does on a worker. Its phases have the names of those in upgrade_table().
void upgrade_worker(const WorkerUpgrade& worker, const UpgradeRequest& wanted, Runner& runner);

}  // namespace kcluster
