#pragma once
#include "phases/upgrade/request.h"

namespace kcluster {

/// `upgrade plan`: reports the possible upgrades and their checks. False if a check has failed.
bool report_upgrade_offers(const UpgradeRequest& options, Ports& ports);

}  // namespace kcluster
