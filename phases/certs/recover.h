#pragma once
#include <optional>
#include <span>

#include "phases/certs/recover_kubelet.h"
#include "phases/certs/renew.h"
#include "phases/join/plan/kubelet_bootstrap.h"

namespace kcluster {

/// A control plane signs its own certificates; a worker has only its kubelet's, from the cluster.
struct RecoverPlan : RenewPlan {
  bool control_plane = false;
  KubeletIdentity kubelet;
  Recovery recovery;
  Time started{};  ///< of this run: the kubelet has to report after it
  std::optional<KubeletBootstrapPlan> bootstrap;  ///< of a worker whose certificate is invalid
  Endpoint bootstrap_api;
};

/// All that `certs recover` does, in order.
std::span<const Phase<RecoverPlan>> recover_table();

/// Whether the phase "etcd" found too few other members: they have to be recovered first.
bool lacks_quorum(const RecoverPlan& plan, const Files& files);

/// This node's own API server, as the user of that kubeconfig: a load balancer may lead elsewhere.
Client local_api(const char* kubeconfig, const Ports& ports);

}  // namespace kcluster
