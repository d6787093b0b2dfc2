#pragma once
#include "phases/upgrade/request.h"
#include "workflow/confirm.h"
#include "workflow/runner.h"

namespace kcluster {

/// `upgrade apply` and `upgrade node`, on a control plane or a worker.
void upgrade_this_node(const UpgradeRequest& request, const Confirm& confirm, Runner& runner);

/// `upgrade rollback`. With `restore_data`, etcd's data is restored from the upgrade's backup too.
void roll_back_upgrade(bool restore_data, const Confirm& confirm, Runner& runner);

/// The command that has since ruled out the rollback of that upgrade; "": none has.
std::string upgrade_rollback_blocker(const std::string& id, Runner& runner);

}  // namespace kcluster
