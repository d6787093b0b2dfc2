#pragma once
#include <functional>
#include <string>
#include <vector>

#include "node/etcd/identity.h"
#include "node/restart.h"
#include "ports/ports.h"

/// The restart of static pods of the control plane whose manifests need not be exchanged: their
/// containers are stopped, and the kubelet starts new ones.
namespace kcluster {

class Runner;

struct ComponentRestart {
  std::string component;  ///< "kube-apiserver"
  Time since{};           ///< a container that was created from then on is not stopped
  /// It serves nobody, and may not come back before something else is repaired. It is stopped at
  /// once, without the cluster lock, and is not waited for.
  bool is_broken = false;
  /// What the new container still lacks; empty: its usual health check.
  Missing unhealthy = {};
};

struct RestartAccess {
  ReopenEtcd etcd;  ///< with this node's member as its first endpoint
  std::function<void(const std::function<void()>&)> with_cluster_lock;
};

/// The runner must outlive it.
RestartAccess restart_access(Runner& runner);

struct RestartRequest {
  std::vector<ComponentRestart> components;
  std::string cri_socket;
  QuorumLoss quorum_loss = QuorumLoss::refused;
  bool waits = true;  ///< false where no component can become healthy, as without etcd's quorum
  Duration limit = Restart().limit;
  std::string goal = Restart().goal;
  /// Runs between the stop and the wait, for what the new containers need.
  std::function<void()> meanwhile = {};
};

/// Takes the cluster lock for etcd and the API server, checks etcd's quorum and moves its
/// leadership, hands over the virtual IP, stops the containers with etcd's last, and waits until
/// the new ones are healthy. Returns whether it had to stop any. Throws Error as spare_member() and
/// await_restart() do.
bool restart_components(const RestartRequest& request, const RestartAccess& access, Ports& ports);

/// Whether a container of the component runs that was created before `since`.
bool runs_from_before(const std::string& component, Time since, const Cri& runtime);

/// Whether it passes its usual health check.
bool is_serving(const std::string& component, const RestartAccess& access, const Ports& ports);

/// The seconds that it gets to stop; kNoGrace for the only API server of a cluster.
unsigned stop_grace(const std::string& component, const RestartAccess& access, const Ports& ports);

}  // namespace kcluster
