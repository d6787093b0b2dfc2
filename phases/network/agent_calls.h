#pragma once
#include <set>
#include <string>
#include <vector>

#include "machines/transport/remote.h"

namespace kcluster {

/// How a machine's agent tests the tunnel's port and the virtual IP.
namespace agent {

/// False if its tunnel has that UDP port already. Throws if something else has.
bool listen_for_tunnel(Remote& remote, const std::string& own, unsigned port);
void send_udp(Remote& remote, const std::string& own, const std::vector<std::string>& targets,
              unsigned port);
/// Whom it has heard since it began to listen.
std::set<std::string> udp_senders(Remote& remote);
void stop_listening(Remote& remote);
/// Throws unless it can hold the address and, if that is new, nobody else does.
void check_virtual_ip(Remote& remote, const std::string& address, const std::string& own,
                      bool is_new);

}  // namespace agent

}  // namespace kcluster
