#pragma once
#include <functional>
#include <memory>
#include <string>

#include "ports/ports.h"
#include "workflow/cluster_lock.h"

namespace kcluster {

/// Opens this node's etcd anew at each call, since its client certificate may have changed. The
/// ports must outlive the function.
std::function<std::shared_ptr<Etcd>()> own_etcd(const Ports& ports);

/// How this node's control plane reaches the cluster lock, with the credentials that it has now.
ClusterLockPlan plan_cluster_lock(const std::string& command, const Ports& ports);

}  // namespace kcluster
