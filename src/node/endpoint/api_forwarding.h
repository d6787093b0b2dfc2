#pragma once
#include <functional>
#include <string>

#include "base/event.h"
#include "host/clock.h"
#include "host/files.h"
#include "host/system.h"

/// A virtual IP that moves breaks every connection to it. So while its holder restarts its API
/// server, the address stays, and iptables sends new connections to another control plane. The old
/// server closes its own in order.
namespace kcluster {

/// Before a reboot the address has to move, and forwarded connections would die unnoticed with it.
/// `held` drops their SYNs instead, so that a retransmission reaches the next holder.
enum class NewConnections { forwarded, held };

/// False if this node does not hold the address, has no peer, or iptables fails.
bool forward_virtual_ip(NewConnections mode, Files& files, System& system, const Tell& sink);

/// For keepalived's check, which so ends the forwarding even if the command that began it is gone.
/// `is_ready` asks the API server at that URL. Returns whether clients are being served by a peer.
bool tend_forwarding(bool own_is_ready, const std::function<bool(const std::string& url)>& is_ready,
                     Time now, Files& files, System& system);

/// While a rule cannot be deleted, the note stays, and tend_forwarding() tries again.
void stop_forwarding(Files& files, System& system);

}  // namespace kcluster
