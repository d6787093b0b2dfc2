#pragma once
#include <optional>
#include <string>

#include "plan/cluster.h"
#include "plan/drain.h"
#include "plan/seen_cluster.h"

namespace kcluster {

/// What `upgrade node --drain` notes of a node before it cordons it.
struct DrainedNode {
  std::string node, version;
  bool ours = true;  ///< false: its user had cordoned it before, and it stays so
  /// Whether the Node's annotation says whose the cordon is. Earlier releases had only this file.
  bool is_annotated = false;
};

/// What `upgrade node --drain` does before and after the upgrade of the node itself.
struct UpgradeDrainPlan {
  DrainPlan drain;
  std::string version;     ///< that the node's kubelet is to have
  std::string installed;   ///< the kubelet that a restart runs; empty: none was found
  std::string kubeconfig;  ///< path; "": the kubelet's own credentials, which suffice for its node
  std::string cri_socket;
  WaitPlan wait;
  /// A kubelet of another minor version recreates the static pods, etcd included.
  bool control_plane = false;
  bool is_drained = false;  ///< by the caller, so nothing is evicted again
  std::string program = {};  ///< as in AsidePlan
  std::string crio = {};     ///< the minor version that CRI-O gets in that restart; "": it stays
};

/// What to note before a drain. `node.cordoned` is false for a cordon that has kcluster's annotation.
DrainedNode drain_to_note(const SeenNode& node, const std::optional<DrainedNode>& noted,
                          const UpgradeDrainPlan& plan);

/// Whether a drain is due when the node itself needs nothing: its kubelet is another one, or an
/// earlier run has cordoned it and did not come to an end.
bool drain_is_due(const SeenNode& node, const std::optional<DrainedNode>& noted,
                  const UpgradeDrainPlan& plan);

/// Whether the kubelet's program was replaced: it is of the version, or another one than runs. Else
/// the node waits for it. Throws Error (exit usage) for one that is newer than its API servers.
bool kubelet_is_replaced(const SeenNode& node, const UpgradeDrainPlan& plan);

}  // namespace kcluster
