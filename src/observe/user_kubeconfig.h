#pragma once
#include <optional>

#include "base/finding.h"
#include "ports/read_ports.h"

namespace kcluster {

/// Why kubectl does not work for whoever has started kcluster on this control plane, also through
/// sudo. A kubeconfig for another cluster is no finding, and having none at all is only a warning.
std::optional<Finding> user_kubeconfig_fault(const ReadPorts& ports);

}  // namespace kcluster
