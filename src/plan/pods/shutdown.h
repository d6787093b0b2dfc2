#pragma once
#include <vector>

#include "config/types.h"

/// The flags with which an API server lets its clients move to another one before it stops.
namespace kcluster {

/// During the delay it has left the `kubernetes` Service and fails /readyz, but still serves. Then
/// it ends its watches, which would otherwise keep it running until it is killed.
std::vector<Arg> graceful_shutdown_args();

/// Those of them that the configuration has, with its values.
std::vector<Arg> shutdown_args_of(const ClusterConfiguration& cluster);

/// Keeps values that the user has chosen.
void add_graceful_shutdown(ClusterConfiguration& cluster);

}  // namespace kcluster
