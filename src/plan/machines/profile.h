#pragma once
#include "config/machines.h"

namespace kcluster {

/// With `profile: hardened`, writes the profile into the file's configuration and documents, as if
/// the user had. A part that the user's own settings switch off becomes a warning of the file.
void apply_profile(MachinesFile& file);

/// Whether its kubelets wait for somebody to approve their serving certificates, and the profile
/// has promised to.
bool needs_approval_timer(const MachinesFile& file);

}  // namespace kcluster
