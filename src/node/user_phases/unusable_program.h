#pragma once
#include <optional>

#include "base/finding.h"
#include "config/user_phase.h"
#include "ports/ports.h"

namespace kcluster {

/// An error if a hook's `run` or `undo` could not start in that directory. It runs neither.
std::optional<Finding> unusable_program(const UserProgram& program, const Path& directory,
                                        const Ports& ports);

/// The system then looks for an interpreter whose name ends with a carriage return.
bool has_windows_line_ends(const Path& script, const Files& files);
/// The remedy for that.
std::string convert_line_ends(const Path& script);

}  // namespace kcluster
