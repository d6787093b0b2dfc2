#pragma once
#include <functional>

#include "workflow/runner.h"

namespace kcluster {

/// Prints the report. It is called before an error about the result is thrown.
using ShowResult = std::function<void()>;

/// For the timer: what is not ready yet is left to the next run, and a node that is out of reach is
/// only warned of.
void sync_own_bridge(Runner& runner, const ShowResult& show);
/// Waits for this node's pod range and installs the timer. Throws Error if some pods are out of
/// reach.
void install_own_bridge(Runner& runner, const ShowResult& show);
void remove_own_bridge(Runner& runner, const ShowResult& show);
/// Also stops the pods on it, which the kubelet starts again once the node has another network.
void remove_own_bridge_and_pods(Runner& runner, const ShowResult& show);

/// On a node that still has the timer of an earlier release, replaces it with the service; on a
/// control plane it also grants the right to watch. A failure is only a warning.
void replace_bridge_timer(Runner& runner);

}  // namespace kcluster
