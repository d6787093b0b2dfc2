#pragma once
#include <functional>
#include <set>
#include <string>

#include "host/clock.h"
#include "host/fd.h"

namespace kcluster {

/// How a probe ended. Only `accepted` and `closed` prove that the destination itself responded.
enum class ProbeResult {
  not_tried,
  accepted,
  closed,    ///< nothing listens on that port
  rejected,  ///< by a router or a firewall on the way
  timed_out,
  too_large,  ///< small packets arrive, but those of the route's MTU do not
  no_record,  ///< the name server responded, but without an address
};

// Each of these uses the network namespace of the calling thread.

ProbeResult probe_tcp(const std::string& address, unsigned port, Millis limit);
/// Whether a machine answers a TCP connection to that port in time, by accepting or refusing it.
/// False is what a firewall that drops packets, or no machine at all, looks like.
bool answers_tcp(const std::string& address, unsigned port, Millis limit);
/// Sends a small UDP packet and one of the route's MTU to a closed port. `too_large` if only the
/// small one gets its "port unreachable".
ProbeResult probe_mtu(const std::string& address, unsigned port, Millis limit);
/// Whether it replies to an ICMP echo request. False also without the right to send one.
bool answers_ping(const std::string& address, Millis limit);
/// Asks the name server for an A record, or an AAAA record.
ProbeResult probe_dns(const std::string& server, unsigned port, const std::string& name, bool ipv6,
                      Millis limit);

/// Shows whose datagrams get through to a UDP port, since silence alone proves nothing.
class UdpListener {
 public:
  /// Throws Error if the port is in use.
  UdpListener(const std::string& address, unsigned port);
  /// The source addresses of all that has arrived so far.
  const std::set<std::string>& senders();

 private:
  Fd socket_;
  std::set<std::string> senders_;
};
/// One datagram, from that address of this machine. A failure shows at the listener.
void send_udp(const std::string& from, const std::string& to, unsigned port);

/// The /etc/resolv.conf that a container's process sees; "" if it has none.
std::string resolv_conf_of(unsigned pid);
/// Runs `work` on a thread that has joined the network namespace of that process. Threads that it
/// starts are in that namespace, too. Throws Error if it cannot join.
void in_network_of(unsigned pid, const std::function<void()>& work);

}  // namespace kcluster
