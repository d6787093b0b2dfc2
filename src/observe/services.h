#pragma once
#include <string>
#include <vector>

#include "host/clock.h"
#include "host/files.h"
#include "host/system.h"
#include "kubernetes/services.h"

namespace kcluster {

/// Empty on a machine that is in no cluster. What cannot be read, as without systemd, is left out.
/// It asks no API server.
NodeServices observe_services(const Files& files, const System& system, Time now);

/// The version that a restart would run: of the unit's program, or if that is unknown, of the
/// kubelet in the PATH. "": there is none.
std::string installed_kubelet(const Files& files, const System& system);

/// The running kubelet's arguments if its unit starts it through another program, so that the
/// unit's files do not show them. Otherwise empty.
std::vector<std::string> wrapped_kubelet_arguments(const Files& files, const System& system);

}  // namespace kcluster
