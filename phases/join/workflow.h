#pragma once
#include <functional>
#include <string>

#include "phases/join/prepare.h"
#include "workflow/runner.h"

namespace kcluster {

/// Checks the node, discovers the cluster, completes the plan and runs it: one phase, or with ""
/// all of them with the journal (workflow/journalled.h).
void run_join_phases(PreparedJoin& prepared, const std::string& phase, Runner& runner,
                     const std::function<void()>& show_result);

}  // namespace kcluster
