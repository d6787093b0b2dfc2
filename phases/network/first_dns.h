#pragma once
#include "host/clock.h"
#include "kube/client.h"
#include "ports/read_ports.h"

/// What shortens the time until a new cluster's DNS answers. As that is all that they do, both give
/// up after some seconds and never fail.
namespace kcluster {

/// Waits for kube-proxy's first rules on this node. A CoreDNS that starts before them cannot reach
/// the API server, and sits out a back-off.
void let_proxy_start_first(const Client& api, const Dial& dial, const Clock& clock);

/// Waits until a CoreDNS pod is ready, and has the kubelet probe it often meanwhile.
void hasten_dns(Client& api, const Clock& clock);

}  // namespace kcluster
