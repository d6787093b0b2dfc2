#pragma once
#include <string>
#include <vector>

#include "machines/transport/remote.h"
#include "phases/reboot/plan/package_update.h"

/// scripts/node/update-packages.sh on a machine. Each function throws the script's error.
namespace kcluster {

/// `versions` are "NAME=VERSION". A dry run changes nothing, not even apt's lists.
PackageUpdate list_update(const std::vector<std::string>& versions, bool dry_run, Remote& remote);

/// As a step, so that dpkg outlives the connection.
void run_update_step(const std::vector<std::string>& words, Remote& remote);

PackageUpdate::State update_state(Remote& remote);

}  // namespace kcluster
