#pragma once
#include <string>

#include "phases/upgrade/notes.h"
#include "phases/upgrade/request.h"
#include "phases/upgrade/table.h"
#include "workflow/runner.h"

namespace kcluster {

/// Throws Error (exit usage) for a request that is wrong whatever the cluster is: an unknown phase,
/// a version that is none or that this kcluster does not know, a folder of patches that is not
/// there.
void check_request(const UpgradeRequest& wanted, const Ports& observed);

/// The upgrade of this control plane that was cut off or finished: the latter for a phase, and for
/// an `upgrade node` that has nothing to write, so that its way back stays. Else a new one.
/// Throws Error (exit usage) when another one was cut off, or its way back.
BegunUpgrade chosen(const UpgradeRequest& wanted, Runner& runner);

/// What is looked at before the first change of a cluster's upgrade.
PreflightPlan checks_of(const UpgradeRequest& wanted, const BegunUpgrade& begun,
                        const Ports& observed);

/// The plan of an upgrade from what it was begun with; of the node only what no upgrade changes is
/// looked at again, the cluster is not asked.
UpgradePlan plan_of(const BegunUpgrade& begun, const Ports& observed);

/// Fills in the keys, files and configuration of the backup that the upgrade has yet to take.
void add_node_to_backup(const BegunUpgrade& begun, const Ports& observed, BackupPlan& backup);

}  // namespace kcluster
