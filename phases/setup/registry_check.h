#pragma once
#include <string>
#include <vector>

#include "config/machines.h"
#include "machines/transport/remote.h"

namespace kcluster {

/// Has the machine ask each mirror for the registry's test image, and log in as a runtime does. The
/// runtime's own pull proves nothing about a mirror, because it falls back to the registry.
/// Returns warnings; throws Error if none works. `exceptions` are those of the machine's proxy.
std::vector<std::string> check_registry(const Registry& registry, const MachinesFile& file,
                                        const std::vector<std::string>& exceptions, Remote& remote);

}  // namespace kcluster
