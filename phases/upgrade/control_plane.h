#pragma once
#include "phases/upgrade/begin.h"
#include "workflow/confirm.h"

namespace kcluster {

/// Plans this control plane's upgrade, or continues the interrupted one, and runs it.
void upgrade_control_plane(const UpgradeRequest& wanted, const Confirm& confirm, Runner& runner);

/// Runs the selected phases as one transaction, which is rolled back if one of them fails.
void run_upgrade(const BegunUpgrade& begun, const UpgradePlan& plan, const Selection& selection,
                 Runner& runner);

/// Restores what the upgrade changed, and waits until the previous version is healthy.
void roll_back_control_plane(BegunUpgrade begun, const UpgradePlan& plan, Runner& runner);

}  // namespace kcluster
