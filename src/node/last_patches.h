#pragma once
#include <string>

#include "host/files.h"

namespace kcluster {

/// The folder of patches that this node's manifests and kubelet configuration were made with, as
/// far as kcluster noted it: in its last upgrade, else in its join or init. "": none is known of.
std::string patches_before(const Files& files);

}  // namespace kcluster
