#pragma once
#include <stop_token>

#include "phases/upgrade/request.h"
#include "ports/ports.h"

namespace kcluster {

/// `upgrade plan --try`: on a copy of the present data, starts etcd and the API server of each
/// version on the way as the upgrade would, and reads every object. It pulls their images, and
/// changes nothing else. Throws Error: with exit preflight only if one of them has run and failed,
/// and with exit failed if it could not be tried.
Result try_upgrade_on_copy(const UpgradeRequest& request, const Ports& ports,
                           const std::stop_token& stop);

}  // namespace kcluster
