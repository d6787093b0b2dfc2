#pragma once
#include <string>
#include <vector>

#include "base/event.h"
#include "host/clock.h"
#include "kube/client.h"

/// A webhook that fails closed blocks what would bring its own pods back: a node's registration,
/// the pod network, the removal of lost pods. A match condition suspends it. So the cluster itself
/// records which webhooks are suspended, and no admission plugin is asked about that change.
namespace kcluster {

enum class SuspendedFor {
  /// Requests of kubelets, kube-system's controllers and administrators skip the webhooks that fail
  /// closed and run in the cluster. New pods of ordinary workloads still wait for them.
  cluster_requests,
  all_requests,  ///< no webhook is called at all
};

void suspend_webhooks(SuspendedFor scope, Client& api, const Tell& sink);

/// Gives their pods some time to start and new nodes to lose their taints, and then puts them into
/// force, whether they run or not.
void resume_webhooks(Client& api, const Clock& clock, const Tell& sink);

}  // namespace kcluster
