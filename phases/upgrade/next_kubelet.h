#pragma once
#include <string>
#include <vector>

#include "ports/ports.h"

namespace kcluster {

/// Those checks of `upgrade node` that need only this node's files, for a node that cannot ask the
/// API. Warns, or throws Error (exit preflight).
void check_node_offline(const std::string& version, const std::vector<std::string>& ignored,
                        const Ports& ports);

}  // namespace kcluster
