#pragma once
#include "phases/upgrade/request.h"

namespace kcluster {

/// Who is going to upgrade. `apply` takes a patch release of etcd first where one is needed.
enum class Upgrader { by_hand, apply };

/// `upgrade plan`: reports the possible upgrades and their checks. False if a check has failed.
bool report_upgrade_offers(const UpgradeRequest& options, Upgrader upgrader, Ports& ports);

}  // namespace kcluster
