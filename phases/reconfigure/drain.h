#pragma once
#include <string>
#include <vector>

#include "phases/reconfigure/workflow.h"

/// A new CPU or memory manager policy does not apply to running pods, and the kubelet forgets what
/// it had given them. A change to one therefore drains its node.
namespace kcluster {

/// The kubelet's state files that do not fit its settings after the change.
std::vector<std::string> checkpoints_outdated_by(const NodeChange& change, const Files& files);

/// From the flags. Throws Error (exit usage) for an invalid duration.
ChangeDrain requested_drain(const std::string& node, const ChangeOptions& options);

/// Gives the change a drain if it needs one, and warns of the workloads that will notice. Throws
/// Error (exit preflight) if the drain cannot succeed.
void plan_drain(NodeChange& change, const ChangeOptions& options, const Ports& ports);

/// These need `change.drain`.
void drain_for_change(const NodeChange& change, Ports& ports);
void uncordon_after_change(const NodeChange& change, Ports& ports);
void await_workloads_after_change(const NodeChange& change, Ports& ports);
/// After a failure: uncordons the node, and waits for nothing. It only warns if it cannot.
void abandon_drain(const NodeChange& change, Ports& ports);

}  // namespace kcluster
