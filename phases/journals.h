#pragma once
#include <span>

#include "workflow/runner.h"

namespace kcluster {

/// The readers of the journals that block other commands (kubernetes/state_files.h).
std::span<const JournalKind> node_journals();

}  // namespace kcluster
