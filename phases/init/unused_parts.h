#pragma once
#include <string>

#include "config/types.h"
#include "plan/seen.h"

namespace kcluster {

/// A phase of init that runs alone needs no more of the node than it uses, as kubeadm's: the socket
/// of a container runtime or a version that it has no use for is filled in, whatever is there.
void fill_unused(Config& wanted, const std::string& phase, const Seen& seen);

}  // namespace kcluster
