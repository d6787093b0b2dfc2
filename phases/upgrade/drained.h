#pragma once
#include <functional>
#include <string>

#include "phases/upgrade/begin.h"

namespace kcluster {

/// What `upgrade node` does on this node.
struct NodeUpgrade {
  std::string version;
  bool control_plane = false;
  bool due = true;  ///< false: all of it is as it would be
  std::function<void()> run;
};

/// The same with the node drained before, and its kubelet restarted, the node ready and uncordoned
/// afterwards; as far as that when the new kubelet is not installed yet.
void upgrade_drained(const UpgradeRequest& wanted, const NodeUpgrade& upgrade, Runner& runner);

/// For `upgrade rollback -f`, on a drained node: restarts the kubelet that is installed now, and
/// ends a drain that an upgrade has left unfinished. `crio` is as in DrainOptions.
void restart_installed_kubelet(const std::string& crio, Runner& runner);

}  // namespace kcluster
