#pragma once
#include <set>
#include <string>
#include <vector>

#include "config/machines.h"

namespace kcluster {

/// --only and --except. Each term is a machine's name, a role, or one of the file's labels as
/// KEY=VALUE.
struct MachineSelection {
  std::vector<std::string> only = {}, except = {};
};

/// Those that match no term of `only`, if it has any, and those that match one of `except`. Throws
/// Error (exit usage) for a term that matches no machine, and if none is left.
std::set<std::string> left_out_machines(const MachinesFile& file,
                                        const MachineSelection& selection);

}  // namespace kcluster
