#pragma once
#include <stop_token>

#include "phases/upgrade/request.h"
#include "ports/ports.h"

namespace kcluster {

/// `upgrade plan --try`: on a copy of the present data, starts etcd and the API server of each
/// version on the way as the upgrade would, and reads every object. It pulls their images, and
/// changes nothing else. Throws Error (exit preflight) if one of them fails.
Result try_upgrade_on_copy(const UpgradeRequest& request, const Ports& ports,
                           const std::stop_token& stop);

}  // namespace kcluster
