#pragma once
#include <functional>
#include <memory>

#include "host/clock.h"
#include "host/files.h"
#include "http/http.h"
#include "kube/client.h"
#include "plan/cluster.h"
#include "ports/ports.h"

namespace kcluster {

/// The API as the administrator of admin.conf, at this node's own server, with rights: the binding
/// of kubeadm:cluster-admins to cluster-admin is made with super-admin.conf when it is missing, and
/// waited for until it counts. Error when it is missing and there is no super-admin.conf.
Client admin_client(const ApiPlan& plan, const Files& files, const Dial& dial, const Clock& clock);

/// The super-administrator's where there is one, else the administrator's (kubeadm's external
/// authority, --skip-phases): enough to ask for health.
Endpoint strongest_endpoint(const ApiPlan& plan, const Files& files);

/// Who that kubeconfig is, at this node's own API server.
Endpoint local_endpoint(const ApiPlan& plan, const std::string& kubeconfig, const Files& files);

/// As the administrator at this node's own API server; on a worker as its kubelet.
Endpoint own_endpoint(const Files& files);
Client own_client(const Ports& ports);

}  // namespace kcluster
