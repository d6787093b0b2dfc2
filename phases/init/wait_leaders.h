#pragma once
#include "kube/client.h"
#include "node/wait_control_plane.h"

namespace kcluster {

/// Until controller manager and scheduler have led for some seconds, as their Leases say: on a slow
/// machine they lose them and start again and again, and are healthy in between. Throws as
/// wait_components does.
void wait_leaders(const WaitPlan& plan, const Client& api, const ReadPorts& ports);

}  // namespace kcluster
