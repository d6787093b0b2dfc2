#pragma once
#include "ports/ports.h"

namespace kcluster {

/// Keeps this node's part of the bridge network up to date, with the kubelet's credentials, until
/// it is interrupted. It follows the nodes through a watch, and repairs the node's routes, rules
/// and CNI configuration every ten seconds without asking the API server. A failure is told as a
/// warning, once, and it tries again.
void watch_bridge(Ports& ports);

}  // namespace kcluster
