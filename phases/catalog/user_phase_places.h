#pragma once

#include "config/user_phase.h"
#include "host/files.h"

namespace kcluster {

/// Throws Error (exit usage) if a declaration names a command or a phase that takes none of the
/// user's.
void check_user_phase_places(const std::vector<UserPhase>& declared);
/// The same for the declarations on this node.
void check_user_phase_places(const Files& files);

}  // namespace kcluster
