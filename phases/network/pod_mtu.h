#pragma once
#include "base/event.h"
#include "host/system.h"

namespace kcluster {

/// Gives the running pods on this node's bridge the MTU that new ones get. The bridge silently
/// drops a packet that is larger than the receiving pod's MTU. A pod that cannot be changed is told
/// as a warning.
void set_mtu_of_running_pods(unsigned mtu, System& system, const Tell& sink);

}  // namespace kcluster
