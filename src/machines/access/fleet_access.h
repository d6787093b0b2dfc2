#pragma once
#include "machines/executor/fleet.h"
#include "node/access_keeper.h"

namespace kcluster {

/// With the copies of all control planes that respond and are in the cluster. `leader` signs.
AccessKeeper fleet_access_keeper(const MachinesFile& file, Fleet& fleet, Remote& leader,
                                 const Ports& ports);

}  // namespace kcluster
