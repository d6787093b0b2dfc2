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

/// Whether the cluster has no other control plane. Its Nodes tell, or else the members of a stacked
/// etcd. False if neither responds, since the others may then depend on an orderly stop.
bool is_only_control_plane(const Ports& ports, const std::function<std::shared_ptr<Etcd>()>& etcd);

/// How this node's control plane reaches the cluster lock, with the credentials that it has now.
ClusterLockPlan plan_cluster_lock(const std::string& command, const Ports& ports);

}  // namespace kcluster
