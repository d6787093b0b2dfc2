#pragma once
#include <string>

#include "ports/ports.h"

namespace kcluster {

/// `kcluster upgrade` alone: reports which node is next, and with which command.
void report_upgrade_order(const std::string& kubeconfig, Ports& ports);

}  // namespace kcluster
