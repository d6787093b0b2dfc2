#pragma once
#include "host/files.h"
#include "host/system.h"

namespace kcluster {

/// Whether /run/reboot-required exists, or /boot has a newer kernel of the running one's flavour.
/// On Debian a new kernel creates that file only if unattended-upgrades is installed.
bool needs_reboot(const Files& files, const System& system);

}  // namespace kcluster
