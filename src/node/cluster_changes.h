#pragma once
#include "base/error.h"
#include "kube/client.h"
#include "kubernetes/state_files.h"

namespace kcluster {

/// Throws Error if a CA rotation or a change of the encryption is under way, and blocks the
/// operation. Such a change lasts until every control plane has done its part.
void require_no_cluster_change(Operation operation, const Client& api);

Error rotation_under_way();

/// Removes the Secret kubeadm-certs, whose keys a change of the cluster has made stale.
void unshare_certificates(Client& api);

}  // namespace kcluster
