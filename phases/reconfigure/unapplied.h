#pragma once
#include <vector>

#include "host/files.h"
#include "plan/pods/manual_changes.h"
#include "plan/pods/static_pod.h"

namespace kcluster {

/// What a draft changes although both configurations agree on it: settings that were stored by hand
/// and never reached this node. The table of changed settings lacks them, so the plan lists these.
std::vector<ManualChange> unapplied_settings(const Config& before, const Config& after,
                                             const Surroundings& around, const Files& node,
                                             const Files& draft);

}  // namespace kcluster
