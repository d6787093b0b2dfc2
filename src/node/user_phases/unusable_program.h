#pragma once
#include <optional>

#include "base/finding.h"
#include "config/user_phase.h"
#include "ports/ports.h"

namespace kcluster {

/// An error if a hook's `run` or `undo` could not start in that directory. It runs neither.
std::optional<Finding> unusable_program(const UserProgram& program, const Path& directory,
                                        const Ports& ports);

}  // namespace kcluster
