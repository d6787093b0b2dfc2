#pragma once
#include <set>
#include <string>

#include "phases/repair/restarts.h"
#include "ports/ports.h"

namespace kcluster {

/// Stops their containers, which the kubelet then starts again.
void restart_static_pods(const std::set<std::string>& components, Ports& ports);

/// Restarts what reads the files that were reverted; `seen` is from before.
void restart_readers(const Restarts& restarts, const Examination& seen, Millis timeout,
                     Ports& ports);

}  // namespace kcluster
