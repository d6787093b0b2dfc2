#pragma once
#include <span>

#include "kube/client.h"
#include "kubernetes/paths.h"
#include "plan/reconfigure/change.h"
#include "ports/ports.h"
#include "workflow/phase.h"

namespace kcluster {

/// All that applying a NodeChange does, in order; its rollback runs the same rows.
std::span<const Phase<NodeChange>> change_table();

/// As the administrator at this node's own API server; on a worker as its kubelet.
Endpoint own_endpoint(const Files& files);
Client own_client(const Ports& ports);

}  // namespace kcluster
