#pragma once
#include "config/machines.h"

namespace kcluster {

/// Writes what `profile: hardened` and the add-on metrics-server need into the file's configuration
/// and documents, as if the user had. A part that the user's own settings switch off becomes a
/// warning of the file.
void add_implied_settings(MachinesFile& file);

/// Whether those settings make the kubelets wait for the approval of their serving certificates.
bool needs_approval_timer(const MachinesFile& file);

}  // namespace kcluster
