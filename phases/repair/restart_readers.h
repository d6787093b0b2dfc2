#pragma once
#include <set>
#include <string>

#include "node/restart_components.h"
#include "phases/repair/restarts.h"
#include "ports/ports.h"

namespace kcluster {

/// Of the static pods that restart or may, those that work. Call it before their files change.
std::set<std::string> serving_pods(const Restarts& restarts, const RestartAccess& access,
                                   const Ports& ports);

/// Restarts what reads the files that were reverted; `seen` and `serving` are from before.
void restart_readers(const Restarts& restarts, const Examination& seen,
                     const std::set<std::string>& serving, Millis timeout,
                     const RestartAccess& access, Ports& ports);

}  // namespace kcluster
