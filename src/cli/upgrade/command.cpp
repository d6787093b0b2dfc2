#include "cli/upgrade/command.h"

#include <CLI/App.hpp>

namespace kcluster {
namespace {

constexpr Command kCommands[] = {
    {"plan", "show available versions, problems and the order of the nodes", add_upgrade_plan},
    {"diff", "show what would change in manifests and objects", add_upgrade_diff},
    {"apply", "upgrade the cluster's first control plane; rolled back if it fails",
     add_upgrade_apply},
    {"node", "upgrade a further control plane, or a worker's kubelet configuration",
     add_upgrade_node},
    {"rollback", "roll back the last upgrade of this node, finished or not", add_upgrade_rollback},
    {"status", "show the state of this node's last upgrade", add_upgrade_status},
};

}  // namespace

void add_upgrade(CLI::App& command, Session& session) {
  add_upgrade_order(command, session);
  for (const auto& row : kCommands) {
    auto* made = command.add_subcommand(row.name, row.summary);
    made->fallthrough();
    row.add(*made, session);
  }
}

}  // namespace kcluster
