#pragma once
#include "workflow/runner.h"

namespace kcluster {

struct ExpireVolumesOptions {
  bool install_timer = false, remove_timer = false;
};

/// Reports whether this node's disk for local-path is short of space, and on a control plane
/// removes the deleted volumes that are due. Or it installs or removes the timer that does so.
void run_volume_expiry(const ExpireVolumesOptions& options, Runner& runner);

}  // namespace kcluster
