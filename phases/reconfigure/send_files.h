#pragma once
#include <string>

#include "machines/transport/remote.h"

namespace kcluster {

/// On a member, `files` and `kubelet` change with the settings. Returns the path at which
/// `reconfigure` finds them there; "": none is due.
std::string send_files_for_reconfigure(const MachinesFile& file, const SeenMachine& machine,
                                       Remote& remote);

/// Whether its `files` and `kubelet` differ from the file's now.
bool has_due_files(const MachinesFile& file, const SeenMachine& machine, Remote& remote);

}  // namespace kcluster
