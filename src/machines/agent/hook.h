#pragma once
#include "phases/user/program.h"
#include "workflow/runner.h"

namespace kcluster {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(PhaseFacts, command, node, role, address, version,
                                   previous_version, moment)

/// `kcluster agent --hook`, with the input of node_command::hook().
void run_requested_hook(const Json& request, Runner& runner);

}  // namespace kcluster
