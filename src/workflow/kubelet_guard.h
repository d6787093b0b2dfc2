#pragma once
#include "ports/ports.h"

namespace kcluster {

/// Throws Error (exit preflight) if this node's kubelet runs, and would not start again.
void require_restartable_kubelet(const Ports& ports);

}  // namespace kcluster
