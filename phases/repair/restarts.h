#pragma once
#include <set>
#include <string>
#include <vector>

#include "base/report.h"
#include "phases/repair/reversion.h"

namespace kcluster {

/// What `config revert` restarts, so that the reverted files and objects take effect.
struct Restarts {
  enum class Kubelet { no, if_safe, yes };

  std::string runtime;  ///< "containerd" or "cri-o"; "": it keeps running
  std::set<std::string> static_pods, addons;
  Kubelet kubelet = Kubelet::no;
  /// It does if the runtime comes back with another cgroup driver, which only its restart shows.
  bool may_restart_api_server = false;
};

Restarts plan_restarts(const std::vector<Reversion>& reversions, const Examination& seen);

/// Those and the `others`, by name: what restarts for certain, and what may.
std::vector<Result> restarts_results(const Restarts& restarts, const std::set<std::string>& others);

}  // namespace kcluster
