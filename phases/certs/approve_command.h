#pragma once
#include <string>
#include <vector>

#include "node/certs/approval_timer.h"
#include "workflow/runner.h"

namespace kcluster {

struct ApproveServingOptions {
  std::vector<std::string> names;  ///< of requests; empty: all that are pending
  std::string kubeconfig, schedule = usual_approval_schedule;
  bool deny = false, install_timer = false, remove_timer = false;
};

/// Approves the kubelets' valid requests, or installs or removes the timer that does.
void approve_serving_requests(const ApproveServingOptions& options, Runner& runner);

}  // namespace kcluster
