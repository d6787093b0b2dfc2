#pragma once
#include <optional>
#include <span>
#include <string>

#include "base/json.h"
#include "base/net.h"

namespace kcluster {

/// Cilium ignores podSubnet by default, and gives each node the next block of its own pool. If the
/// object is Cilium's configuration, this throws Error (exit usage) where the blocks of that many
/// nodes would cover one of the machines' networks. Where only a later one would, it returns a
/// warning.
std::optional<std::string> check_cilium_pool(const Json& object, std::span<const Cidr> networks,
                                             std::size_t nodes);

}  // namespace kcluster
