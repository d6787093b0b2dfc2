#include "host/arp.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <net/if.h>
#include <netinet/if_ether.h>
#include <netpacket/packet.h>
#include <poll.h>
#include <sys/socket.h>
#include <algorithm>
#include <cstring>

#include "host/fd.h"

namespace kcluster {
namespace {

/// Binds the socket to the interface, and returns that with its MAC address.
sockaddr_ll bind_to(const Fd& socket, const std::string& interface) {
  sockaddr_ll link{.sll_family = AF_PACKET,
                   .sll_protocol = htons(ETH_P_ARP),
                   .sll_ifindex = static_cast<int>(::if_nametoindex(interface.c_str()))};
  socklen_t size = sizeof link;
  checked(::bind(socket.get(), reinterpret_cast<sockaddr*>(&link), size));
  checked(::getsockname(socket.get(), reinterpret_cast<sockaddr*>(&link), &size));
  return link;
}

}  // namespace

std::set<std::string> arp_probe(const std::string& interface, const std::string& address,
                                Millis wait) {
  ether_arp request{.ea_hdr = {htons(ARPHRD_ETHER), htons(ETH_P_IP), ETH_ALEN, sizeof(in_addr),
                               htons(ARPOP_REQUEST)}};
  if (::inet_pton(AF_INET, address.c_str(), request.arp_tpa) != 1) return {};
  const Fd socket(checked(::socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC, 0)));
  auto link = bind_to(socket, interface);
  if (link.sll_halen != ETH_ALEN) return {};
  std::memcpy(request.arp_sha, link.sll_addr, ETH_ALEN);
  std::memset(link.sll_addr, 0xff, ETH_ALEN);
  checked(static_cast<int>(::sendto(socket.get(), &request, sizeof request, 0,
                                    reinterpret_cast<sockaddr*>(&link), sizeof link)));

  std::set<std::string> claimants;
  const auto end = std::chrono::steady_clock::now() + wait;
  for (auto left = wait; left > Millis(0);
       left = std::chrono::ceil<Millis>(end - std::chrono::steady_clock::now())) {
    pollfd readable{socket.get(), POLLIN, 0};
    ether_arp reply{};
    if (::poll(&readable, 1, static_cast<int>(left.count())) > 0 &&
        ::recv(socket.get(), &reply, sizeof reply, 0) == sizeof reply &&
        reply.arp_op == htons(ARPOP_REPLY) && std::ranges::equal(reply.arp_spa, request.arp_tpa))
      claimants.insert(fmt::format("{:02x}", fmt::join(reply.arp_sha, ":")));
  }
  return claimants;
}

}  // namespace kcluster
