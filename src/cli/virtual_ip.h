#pragma once
#include <vector>

#include "cli/session.h"
#include "ports/ports.h"

namespace kcluster {

void add_virtual_ip(CLI::App& command, Session& session);

/// Adds "virtualIP" to the results of `status` on a node that shares one.
void report_virtual_ip(const Ports& ports, std::vector<Result>& results);

}  // namespace kcluster
