#pragma once
#include <optional>
#include <span>
#include <string>

#include "config/types.h"
#include "phases/reconfigure/report/drift.h"

namespace kcluster {

/// How this node is as configured again, by a command to paste, or the configuration as the node.
/// A drift with a remedy of its own comes first: an upgrade would refuse. Config: what was compared
/// with; nullopt: only such drifts were found.
std::string drift_remedy(std::span<const Drift> drifts, const std::optional<Config>& config,
                         bool can_adopt = false);

}  // namespace kcluster
