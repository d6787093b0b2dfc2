#include "phases/network/agent_calls.h"

namespace kcluster::agent {

bool listen_for_tunnel(Remote& remote, const std::string& own, unsigned port) {
  return remote.call("udp-listen", {{"own", own}, {"port", port}});
}

void send_udp(Remote& remote, const std::string& own, const std::vector<std::string>& targets,
              unsigned port) {
  remote.call("udp-send", {{"own", own}, {"targets", targets}, {"port", port}});
}

std::set<std::string> udp_senders(Remote& remote) {
  return remote.call("udp-senders", Json::object());
}

void stop_listening(Remote& remote) { remote.call("udp-close", Json::object()); }

void check_virtual_ip(Remote& remote, const std::string& address, const std::string& own,
                      bool is_new) {
  remote.call("virtual-ip", {{"address", address}, {"own", own}, {"new", is_new}});
}

}  // namespace kcluster::agent
