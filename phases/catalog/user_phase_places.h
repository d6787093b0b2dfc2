#pragma once

#include "host/files.h"

namespace kcluster {

/// Throws Error (exit usage) if a declaration names a command or a phase that takes none of the
/// user's.
void check_user_phase_places(const Files& files);

}  // namespace kcluster
