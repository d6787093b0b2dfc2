#include "host/pod_packets.h"

#include <arpa/inet.h>
#include <linux/filter.h>
#include <net/ethernet.h>
#include <netinet/ip.h>
#include <netinet/udp.h>
#include <sys/socket.h>

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>

namespace kcluster {
namespace {

// In the default pod range, 10.244.0.0/16.
constexpr std::uint32_t kSource = 0x0af4fe02, kDestination = 0x0af4ff02;
constexpr std::uint16_t kDiscardPort = 9;

struct PodPacket {
  iphdr ip{};
  udphdr udp{};
  in_addr sender{};
};

PodPacket pod_packet(in_addr sender) {
  PodPacket packet{.sender = sender};
  packet.ip.version = IPVERSION;
  packet.ip.ihl = sizeof packet.ip / 4;
  packet.ip.ttl = 1;  // a machine that forwards must not pass it on
  packet.ip.protocol = IPPROTO_UDP;
  packet.ip.saddr = htonl(kSource);
  packet.ip.daddr = htonl(kDestination);
  packet.udp = std::bit_cast<udphdr>(std::array<std::uint16_t, 4>{
      htons(kDiscardPort), htons(kDiscardPort), htons(sizeof packet - sizeof packet.ip), 0});
  return packet;
}

}  // namespace

// A raw socket takes the next hop from the address that it is given, not from the header.
void send_pod_packet(const std::string& own, const std::string& machine) {
  in_addr sender{};
  sockaddr_in next_hop{.sin_family = AF_INET};
  if (::inet_pton(AF_INET, own.c_str(), &sender) != 1 ||
      ::inet_pton(AF_INET, machine.c_str(), &next_hop.sin_addr) != 1)
    return;
  const Fd socket(::socket(AF_INET, SOCK_RAW | SOCK_CLOEXEC, IPPROTO_RAW));
  const auto packet = pod_packet(sender);
  const auto address = std::bit_cast<sockaddr>(next_hop);
  ::sendto(socket.get(), &packet, sizeof packet, 0, &address, sizeof address);
}

// A packet socket sees what arrives before routing and the firewall drop it.
PodPacketListener::PodPacketListener()
    : socket_(::socket(AF_PACKET, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, htons(ETH_P_IP))) {
  std::array<sock_filter, 4> only_ours{{{BPF_LD | BPF_W | BPF_ABS, 0, 0, offsetof(iphdr, daddr)},
                                        {BPF_JMP | BPF_JEQ | BPF_K, 0, 1, kDestination},
                                        {BPF_RET | BPF_K, 0, 0, sizeof(PodPacket)},
                                        {BPF_RET | BPF_K, 0, 0, 0}}};
  const sock_fprog filter{only_ours.size(), only_ours.data()};
  ::setsockopt(socket_.get(), SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof filter);
  const int room = 8 << 20;  // for the packets of thousands of machines
  ::setsockopt(socket_.get(), SOL_SOCKET, SO_RCVBUFFORCE, &room, sizeof room);
}

const std::set<std::string>& PodPacketListener::senders() {
  for (PodPacket packet; ::recv(socket_.get(), &packet, sizeof packet, 0) >= 0; packet = {}) {
    if (packet.ip.saddr != htonl(kSource) || packet.ip.daddr != htonl(kDestination)) continue;
    std::array<char, INET_ADDRSTRLEN> text{};
    senders_.insert(::inet_ntop(AF_INET, &packet.sender, text.data(), text.size()));
  }
  return senders_;
}

}  // namespace kcluster
