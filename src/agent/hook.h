#pragma once
#include "node/user_phases/program.h"
#include "workflow/runner.h"

namespace kcluster {

/// `kcluster agent --hook`, with the input of node_command::hook().
void run_requested_hook(const Json& request, Runner& runner);

}  // namespace kcluster
