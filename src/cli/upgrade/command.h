#pragma once
#include <stop_token>
#include <string>
#include <vector>

#include "cli/local_runner.h"
#include "cli/session.h"
#include "phases/upgrade/inspect.h"
#include "phases/upgrade/notes.h"
#include "phases/upgrade/request.h"
#include "phases/upgrade/table.h"

namespace kcluster {

/// kubeadm's argument and flags of that command, under the same names.
void add_upgrade_flags(CLI::App& command, UpgradeRequest& options, UpgradeCommand which);

/// `kcluster upgrade` alone: the whole order for this cluster. Changes nothing.
void add_upgrade_order(CLI::App& command, Session& session);
void add_upgrade_plan(CLI::App& command, Session& session);
void add_upgrade_diff(CLI::App& command, Session& session);
void add_upgrade_apply(CLI::App& command, Session& session);
void add_upgrade_node(CLI::App& command, Session& session);
void add_upgrade_rollback(CLI::App& command, Session& session);
void add_upgrade_status(CLI::App& command, Session& session);

}  // namespace kcluster
