#pragma once
#include "tests/fleet/simulator/datastore.h"

/// The DaemonSet controller, what the kubelets report of its pods, and kube-proxy.
namespace kcluster::simulated {

/// A rollout has one unavailable pod at most, and that of a node that is down counts. After a boot,
/// a kubelet takes a while to correct the status of its pods.
void run_daemon_sets(Datastore& store, Site& site);

/// Whether all of their pods on that machine are ready and current, so that none would change.
bool daemon_pods_are_settled(Computer& computer, Datastore& store);

/// Whether that machine's kube-proxy runs, and reaches the API server that its pod started with.
bool has_working_proxy(Computer& computer, const Datastore& store);

}  // namespace kcluster::simulated
