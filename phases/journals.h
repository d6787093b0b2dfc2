#pragma once
#include <span>

#include "workflow/runner.h"

namespace kcluster {

/// Every journal that can be left unfinished on a node. This table is the only place that knows
/// them all: the runner refuses a new transaction while another one's is unfinished.
std::span<const JournalKind> node_journals();

}  // namespace kcluster
