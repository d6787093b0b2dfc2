#pragma once
#include "ports/ports.h"

namespace kcluster {

/// While a node's kube-proxy restarts, its rules keep leading to CoreDNS pods that have stopped. So
/// through the returned Dial, a change of kube-proxy's DaemonSet waits until CoreDNS has rolled
/// out; after a minute it warns and goes on. With one control plane it does not wait, since no
/// rollout even begins until the new controller manager leads; there `apply` keeps the two apart
/// (UpgradeAddons). `clock` must outlive it.
Dial with_proxy_after_dns(const Dial& dial, const Clock& clock, const Tell& sink);

}  // namespace kcluster
