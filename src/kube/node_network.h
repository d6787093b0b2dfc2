#pragma once
#include <string>
#include <vector>

#include "base/net.h"
#include "host/files.h"
#include "host/system.h"

namespace kcluster {

/// The names of the CNI configurations on this node, sorted. Runtimes use the first.
std::vector<std::string> cni_configurations(const Files& files);

/// The networks that this machine has an address in, without those of pods.
std::vector<Cidr> machine_networks(const Facts& facts);

}  // namespace kcluster
