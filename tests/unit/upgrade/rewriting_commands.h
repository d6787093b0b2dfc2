#pragma once
#include <string>
#include <vector>

#include "tests/unit/upgrade/leaves.h"
#include "tests/unit/upgrade/simulated_cluster.h"

namespace kcluster {

/// A command that rewrites a control plane's manifests, kubeconfigs, certificates or the kubelet's
/// files.
struct RewritingCommand {
  /// What it does about edits that were made after its preparation.
  enum class LaterEdits {
    no_obstacle,
    files_skipped,  ///< it leaves edited certificates and kubeconfigs as they are
    refused,
  };

  std::string name;  ///< as it is typed: "etcd restore --undo"
  /// Gives the command something to do, such as a change to roll back.
  std::function<void(SimulatedCluster&)> prepare = {};
  SimulatedCluster::Command run = {};  ///< empty: the life_operation() of that name
  std::vector<AllowedSubstitution> substitutions = {};
  /// Fields with this in their name belong to the command: it may correct them. "": none do.
  std::string own_fields = {};
  LaterEdits later_edits = LaterEdits::no_obstacle;
  bool replaces_objects = false;  ///< that is its purpose, so only the node's files are compared

  /// Through its real workflow. Throws what that throws.
  Report run_on(SimulatedCluster& cluster) const;
};

/// tests/cli/laws_test.py reads their names, and fails for a command that is missing.
const std::vector<RewritingCommand>& rewriting_commands();

}  // namespace kcluster
