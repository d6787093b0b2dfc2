#pragma once
#include <vector>

#include "cli/session.h"
#include "workflow/ports.h"

namespace kcluster {

void add_virtual_ip(CLI::App& command, Session& session);

/// Throws Error unless this control plane, at `own`, can take that virtual IP; "" passes.
void require_virtual_ip(const std::string& address, const std::string& own, const Ports& observed);

/// Adds "virtualIP" to the results of `status` on a node that shares one.
void report_virtual_ip(const Ports& ports, std::vector<Result>& results);

}  // namespace kcluster
