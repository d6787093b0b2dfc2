#pragma once
#include <string>

#include "config/machines.h"
#include "diagnosis/health_finding.h"

namespace kcluster {

/// Fills in the placeholders of kubernetes/remedy_commands.h, so that a machine's remedy can be
/// pasted where the Machines file is. Without a `machine`, the commands for a node stay as they
/// are. So does one into which the machine has put anything that a shell would interpret.
std::string remedy_for_file(const std::string& text, const MachinesFile& file,
                            const std::string& machine = {});

/// For a reader at that file: its command with -f, or else the command through `exec`.
std::string remedy_for_file(const Remedy& remedy, const MachinesFile& file);

}  // namespace kcluster
