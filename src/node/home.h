#pragma once
#include <string>

#include "ports/ports.h"

namespace kcluster {

/// $HOME. Without it, as in a systemd service, the user database's entry for the current user.
/// Throws Error (exit usage) if there is neither.
std::string home_directory(const Ports& ports);

}  // namespace kcluster
