#pragma once
#include <string>

#include "cli/session.h"

namespace kcluster {

inline constexpr const char* kShortFlagHelp =
    "before a file: --file; alone: --force, but not on a node that `apply` manages";

/// For a command, such as "reset", that got -f without a file. That means --force, but people with
/// a Machines file type `-f $FILE`, and the variable may be empty. Throws Error (exit usage) on a
/// node that `apply` manages, unless the program is called as kubeadm.
void refuse_bare_short_flag(const std::string& command, const Globals& globals);

}  // namespace kcluster
