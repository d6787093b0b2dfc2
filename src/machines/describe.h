#pragma once
#include <string>

#include "ports/ports.h"

namespace kcluster {

/// The cluster of this control plane, as a file for `kcluster apply`.
std::string describe_own_cluster(Ports& ports);

}  // namespace kcluster
