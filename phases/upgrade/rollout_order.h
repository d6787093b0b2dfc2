#pragma once
#include "kube/client.h"
#include "ports/ports.h"

/// While a node's kube-proxy restarts, its rules keep leading to CoreDNS pods that have stopped. So
/// upgrades and rollbacks replace one of the two after the other.
namespace kcluster {

/// With one control plane, kube-proxy goes first: after the only API server has restarted, the old
/// pods may not be watching Services. Otherwise CoreDNS does, because its rollout is the shorter.
bool replaces_proxy_first(const Client& api);

/// Through the returned Dial, a change of the second add-on waits until the first has rolled out.
/// If that takes too long, it warns and goes on. `clock` must outlive it.
Dial with_addons_in_turn(const Dial& dial, const Clock& clock, const Tell& sink);

}  // namespace kcluster
