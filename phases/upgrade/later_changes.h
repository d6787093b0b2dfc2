#pragma once
#include <vector>

#include "base/event.h"
#include "host/before_image.h"
#include "phases/upgrade/plan/plan.h"

namespace kcluster {

/// What a rollback writes: the files from before the upgrade, with what others have changed since
/// carried over. Manifests and the kubelet's configuration are merged setting by setting; any other
/// file stays as it is. A copy is kept of each changed file, and a warning says what becomes of it.
std::vector<BeforeImage> with_later_changes(std::vector<BeforeImage> images,
                                            const UpgradePlan& plan, Files& files,
                                            const Tell& tell);

/// The component whose manifest it is; "": none.
std::string component_of_manifest(const Path& path);

}  // namespace kcluster
