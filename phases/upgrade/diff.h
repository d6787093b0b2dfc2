#pragma once
#include <string>
#include <vector>

#include "kube/kubeconfig.h"
#include "phases/upgrade/inspect.h"
#include "phases/upgrade/request.h"
#include "workflow/runner.h"

namespace kcluster {

struct DiffView {
  unsigned context_lines = 3;
  bool reset_manual_changes = false;
};

/// The manifests and objects that an upgrade to that version would change, as `upgrade diff` shows
/// them.
std::vector<Result> upgrade_diff_results(const SeenUpgrade& seen, const Kubeconfig& cluster,
                                         const std::string& version, const DiffView& shown,
                                         const Ports& ports);

/// `upgrade diff`
void report_upgrade_diff(const UpgradeRequest& options, Runner& runner);

}  // namespace kcluster
