#pragma once
#include <vector>

#include "base/finding.h"
#include "config/machines.h"
#include "ports/ports.h"

namespace kcluster {

/// A warning for each kind of input that `apply` would refuse on this computer: the bundle,
/// passwords, keys, files and local manifests. It downloads nothing, and runs no tool.
std::vector<Finding> faults_in_local_inputs(MachinesFile file, const Ports& ports);

}  // namespace kcluster
