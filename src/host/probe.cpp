#include "host/probe.h"

#include <arpa/nameser.h>
#include <fcntl.h>
#include <netdb.h>
#include <netinet/icmp6.h>
#include <netinet/in.h>
#include <netinet/ip.h>
#include <netinet/ip_icmp.h>
#include <poll.h>
#include <resolv.h>
#include <sched.h>
#include <sys/socket.h>
#include <algorithm>
#include <array>
#include <cerrno>
#include <future>
#include <memory>
#include <system_error>

#include "base/error.h"
#include "host/fd.h"

namespace kcluster {
namespace {

struct Connection {
  Fd socket;
  bool ipv6 = false;
  int error = 0;  ///< of connect(2)

  int level() const { return ipv6 ? IPPROTO_IPV6 : IPPROTO_IP; }
  void set(int v4_option, int v6_option, int value) const {
    ::setsockopt(socket.get(), level(), ipv6 ? v6_option : v4_option, &value, sizeof value);
  }
  bool is_ready(short event, Millis limit) const {
    pollfd wanted{socket.get(), event, 0};
    return ::poll(&wanted, 1, static_cast<int>(limit.count())) > 0;
  }
  int take_error() const {
    int pending = 0;
    socklen_t size = sizeof pending;
    ::getsockopt(socket.get(), SOL_SOCKET, SO_ERROR, &pending, &size);
    return pending;
  }
};

/// Null if it is no IP address.
std::unique_ptr<addrinfo, void (*)(addrinfo*)> socket_address(const std::string& address,
                                                              unsigned port, int type) {
  const addrinfo hints{.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV, .ai_socktype = type};
  addrinfo* found = nullptr;
  const int error = ::getaddrinfo(address.c_str(), std::to_string(port).c_str(), &hints, &found);
  return {error == 0 ? found : nullptr, ::freeaddrinfo};
}

Fd bound_udp_socket(const std::string& address, unsigned port) {
  const auto own = socket_address(address, port, SOCK_DGRAM);
  if (!own) throw Error("invalid IP address \"" + address + "\"");
  Fd socket(checked(::socket(own->ai_family, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)));
  if (::bind(socket.get(), own->ai_addr, own->ai_addrlen) == 0) return socket;
  throw Error("cannot use UDP port " + std::to_string(port) + " of " + address + ": " +
                  std::generic_category().message(errno),
              "see what uses it: `ss -ulp`, `ip -d link show type vxlan`");
}

Connection connect_to(const std::string& address, unsigned port, int type) {
  const auto peer = socket_address(address, port, type);
  if (!peer) return {.error = EINVAL};
  Connection made{Fd(checked(::socket(peer->ai_family, type | SOCK_NONBLOCK | SOCK_CLOEXEC, 0))),
                  peer->ai_family == AF_INET6};
  made.set(IP_RECVERR, IPV6_RECVERR, 1);
  if (::connect(made.socket.get(), peer->ai_addr, peer->ai_addrlen) != 0) made.error = errno;
  return made;
}

/// 0, or why the connection failed. One that was reset had been accepted: a preflight on that
/// machine listens on a port for a moment, to see whether it is free.
int finish_handshake(const Connection& connection, Millis limit) {
  int error = connection.error;
  if (error == EINPROGRESS)
    error = connection.is_ready(POLLOUT, limit) ? connection.take_error() : ETIMEDOUT;
  return error == ECONNRESET ? 0 : error;
}

/// A firewall's "port unreachable" and a host's reset both end in ECONNREFUSED.
bool got_icmp_error(const Connection& connection) {
  char ignored = 0;
  return ::recv(connection.socket.get(), &ignored, 1, MSG_ERRQUEUE | MSG_DONTWAIT) >= 0;
}

/// The largest UDP payload that needs no fragments.
std::size_t largest_payload(const Connection& connection) {
  constexpr int kHeaders4 = 28, kHeaders6 = 48;
  int mtu = 0;
  socklen_t size = sizeof mtu;
  checked(::getsockopt(connection.socket.get(), connection.level(),
                       connection.ipv6 ? IPV6_MTU : IP_MTU, &mtu, &size));
  return static_cast<std::size_t>(std::min(mtu, IP_MAXPACKET) -
                                  (connection.ipv6 ? kHeaders6 : kHeaders4));
}

enum class Size { small, full };

/// The error that the packet causes; ECONNREFUSED if it arrived.
int send_to_closed_port(const std::string& address, unsigned port, Size size, Millis limit) {
  const auto connection = connect_to(address, port, SOCK_DGRAM);
  if (connection.error != 0) return connection.error;
  connection.set(IP_MTU_DISCOVER, IPV6_MTU_DISCOVER, IP_PMTUDISC_DO);
  const std::string payload(size == Size::full ? largest_payload(connection) : 1, '\0');
  if (::send(connection.socket.get(), payload.data(), payload.size(), 0) < 0) return errno;
  return connection.is_ready(POLLIN, limit) ? connection.take_error() : ETIMEDOUT;
}

}  // namespace

ProbeResult probe_tcp(const std::string& address, unsigned port, Millis limit) {
  const auto connection = connect_to(address, port, SOCK_STREAM);
  const int error = finish_handshake(connection, limit);
  if (error == 0) return ProbeResult::accepted;
  if (error == ETIMEDOUT) return ProbeResult::timed_out;
  return error == ECONNREFUSED && !got_icmp_error(connection) ? ProbeResult::closed
                                                              : ProbeResult::rejected;
}

bool answers_tcp(const std::string& address, unsigned port, Millis limit) {
  const int error = finish_handshake(connect_to(address, port, SOCK_STREAM), limit);
  return error == 0 || error == ECONNREFUSED;
}

ProbeResult probe_mtu(const std::string& address, unsigned port, Millis limit) {
  int error = send_to_closed_port(address, port, Size::full, limit);
  if (error == EMSGSIZE)  // a router has reported the path's MTU, which TCP would now use, too
    error = send_to_closed_port(address, port, Size::full, limit);
  if (error == ECONNREFUSED) return ProbeResult::closed;
  return send_to_closed_port(address, port, Size::small, limit) == ECONNREFUSED
             ? ProbeResult::too_large
             : ProbeResult::timed_out;
}

// A connected raw socket gets only that peer's packets. Those of IPv4 begin with their IP header.
bool answers_ping(const std::string& address, Millis limit) {
  const auto peer = socket_address(address, 0, SOCK_DGRAM);
  if (!peer) return false;
  const bool ipv6 = peer->ai_family == AF_INET6;
  const int protocol = ipv6 ? int{IPPROTO_ICMPV6} : int{IPPROTO_ICMP};
  const Connection connection{Fd(::socket(peer->ai_family, SOCK_RAW | SOCK_CLOEXEC, protocol))};
  // Type, code and checksum. For IPv6 the kernel fills that in.
  using Echo = std::array<unsigned char, 8>;
  const auto request = ipv6 ? Echo{ICMP6_ECHO_REQUEST} : Echo{ICMP_ECHO, 0, 0xf7, 0xff};
  const int socket = connection.socket.get();
  if (!connection.socket || ::connect(socket, peer->ai_addr, peer->ai_addrlen) != 0 ||
      ::send(socket, request.data(), request.size(), 0) < 0)
    return false;
  constexpr int kMostPackets = 4;  // the peer may be asking too
  for (int packets = 0; packets < kMostPackets && connection.is_ready(POLLIN, limit); ++packets) {
    std::array<unsigned char, 128> reply{};
    const auto size = ::recv(socket, reply.data(), reply.size(), MSG_DONTWAIT);
    const int type_at = ipv6 ? 0 : (reply[0] & 0x0f) * 4;
    if (size > type_at && reply.at(type_at) == (ipv6 ? ICMP6_ECHO_REPLY : ICMP_ECHOREPLY))
      return true;
  }
  return false;
}

ProbeResult probe_dns(const std::string& server, unsigned port, const std::string& name, bool ipv6,
                      Millis limit) {
  std::array<unsigned char, NS_PACKETSZ> packet{};
  const int size = ::res_mkquery(ns_o_query, name.c_str(), ns_c_in, ipv6 ? ns_t_aaaa : ns_t_a,
                                 nullptr, 0, nullptr, packet.data(), packet.size());
  if (size < 0) return ProbeResult::no_record;
  const auto connection = connect_to(server, port, SOCK_DGRAM);
  if (connection.error != 0 ||
      ::send(connection.socket.get(), packet.data(), static_cast<std::size_t>(size), 0) < 0)
    return ProbeResult::rejected;
  if (!connection.is_ready(POLLIN, limit)) return ProbeResult::timed_out;
  HEADER reply{};
  if (::recv(connection.socket.get(), &reply, sizeof reply, 0) != sizeof reply)
    return ProbeResult::rejected;
  return reply.rcode == ns_r_noerror && reply.ancount != 0 ? ProbeResult::accepted
                                                           : ProbeResult::no_record;
}

UdpListener::UdpListener(const std::string& address, unsigned port)
    : socket_(bound_udp_socket(address, port)) {
  const int room = 8 << 20;  // for a datagram of each of thousands of machines
  ::setsockopt(socket_.get(), SOL_SOCKET, SO_RCVBUFFORCE, &room, sizeof room);
}

const std::set<std::string>& UdpListener::senders() {
  for (;;) {
    sockaddr_storage sender{};
    socklen_t size = sizeof sender;
    auto* from = reinterpret_cast<sockaddr*>(&sender);
    if (::recvfrom(socket_.get(), nullptr, 0, 0, from, &size) < 0) return senders_;
    std::array<char, NI_MAXHOST> host{};
    if (::getnameinfo(from, size, host.data(), host.size(), nullptr, 0, NI_NUMERICHOST) == 0)
      senders_.insert(host.data());
  }
}

void send_udp(const std::string& from, const std::string& to, unsigned port) {
  const char byte = 0;
  if (const auto peer = socket_address(to, port, SOCK_DGRAM))
    ::sendto(bound_udp_socket(from, 0).get(), &byte, 1, 0, peer->ai_addr, peer->ai_addrlen);
}

std::string resolv_conf_of(unsigned pid) {
  const auto path = "/proc/" + std::to_string(pid) + "/root/etc/resolv.conf";
  const Fd file(::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  return file ? read_all(file.get()) : "";
}

void in_network_of(unsigned pid, const std::function<void()>& work) {
  std::async(std::launch::async, [&] {
    const auto path = "/proc/" + std::to_string(pid) + "/ns/net";
    const Fd network(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    if (!network || ::setns(network.get(), CLONE_NEWNET) != 0)
      throw Error("cannot enter " + path + ": " + std::generic_category().message(errno),
                  "run the command as root");
    work();
  }).get();
}

}  // namespace kcluster
