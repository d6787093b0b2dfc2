#pragma once
#include <string>

#include "config/machines.h"
#include "machines/executor/fleet.h"
#include "machines/transport/remote.h"
#include "plan/machines/survey.h"

/// The driver's side of a machine's FileSets (plan/machines/file_sets.h).
namespace kcluster {

/// Notes in `machine` which sets are due there, and tests nothing.
void preview_file_sets(const MachinesFile& file, SeenMachine& machine, Remote& remote);

/// Notes in `machine` which are due. For those, the machine tries the proxy and the registries:
/// throws Error if the proxy does not work, if all mirrors of a registry fail, or if two keys write
/// one file.
void find_due_file_sets(const MachinesFile& file, SeenMachine& machine, Remote& remote,
                        const Fleet& fleet);

/// Has the machine write that set, and pull its test images.
void send_file_set(const std::string& name, const MachinesFile& file, const SeenMachine& machine,
                   Remote& remote);

/// Whether the machine has that set as the file wants it.
bool has_file_set_of(const std::string& name, const MachinesFile& file, const SeenMachine& machine,
                     Remote& remote);

}  // namespace kcluster
