#pragma once
#include "config/machines.h"

namespace kcluster {

/// Whether the pods, the Services or one of the machines have IPv6 addresses.
bool uses_ipv6(const MachinesFile& file);

}  // namespace kcluster
