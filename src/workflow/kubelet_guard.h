#pragma once
#include "host/clock.h"
#include "host/files.h"
#include "host/system.h"

namespace kcluster {

/// Throws Error (exit preflight) if this node's kubelet runs, and would not start again with
/// these files.
void require_restartable_kubelet(const Files& files, const System& system, Time now);

}  // namespace kcluster
