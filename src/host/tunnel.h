#pragma once
#include <optional>

#include "base/pod_route.h"

/// The kernel's VXLAN device of the built-in pod network, and the nftables table that guards it.
namespace kcluster {

std::optional<Tunnel> read_tunnel();
/// Changes only what differs, so packets keep flowing when a node comes or goes.
void write_tunnel(const Tunnel& tunnel);
/// Absent is fine.
void delete_tunnel();

}  // namespace kcluster
