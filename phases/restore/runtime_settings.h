#pragma once
#include "phases/backup/replacement/plan.h"
#include "ports/ports.h"

namespace kcluster {

/// Writes what the images' pulls depend on: the runtime's registry settings, the added CAs and the
/// lines of /etc/hosts. The runtime restarts if it has to; if it does not come back, it gets its
/// own configuration again, with a warning.
void restore_machine_settings(const Replacement& plan, const NewMachine& machine, Ports& ports);

}  // namespace kcluster
