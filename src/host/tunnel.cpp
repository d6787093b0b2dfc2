#include "host/tunnel.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <linux/ethtool.h>
#include <linux/rtnetlink.h>
#include <linux/sockios.h>
#include <net/if.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <cstring>
#include <system_error>

#include "base/error.h"
#include "host/fault.h"
#include "host/netlink.h"
#include "host/nft.h"

namespace kcluster {
namespace {

constexpr std::uint32_t kNetworkId = 107;

int tunnel_index() { return static_cast<int>(::if_nametoindex(kTunnelInterface)); }

std::uint8_t address_family(const Ip& ip) {
  return ip.family == Ip::Family::v4 ? AF_INET : AF_INET6;
}

template <class Body>
NetlinkMessage request(int type, int flags, const Body& body) {
  return {static_cast<std::uint16_t>(type), static_cast<std::uint16_t>(flags), netlink_bytes(body)};
}

/// Calls `take` with the header and the attributes of each answer.
template <class Body, class Take>
void for_each_answer(Netlink& kernel, int type, const Body& asked, const Take& take) {
  for (const auto& answer : kernel.dump(request(type, NLM_F_DUMP, asked)))
    take(netlink_value<Body>(answer),
         netlink_attributes(std::string_view(answer).substr(sizeof(Body))));
}

ndmsg neighbour_header(std::uint8_t family) {
  ndmsg header{};
  header.ndm_family = family;
  return header;
}

void read_link(Netlink& kernel, int index, Tunnel& tunnel) {
  for_each_answer(kernel, RTM_GETLINK, ifinfomsg{}, [&](const auto& link, auto attributes) {
    if (link.ifi_index != index) return;
    auto vxlan = netlink_attributes(netlink_attributes(attributes[IFLA_LINKINFO])[IFLA_INFO_DATA]);
    const auto local =
        vxlan[vxlan.contains(IFLA_VXLAN_LOCAL) ? IFLA_VXLAN_LOCAL : IFLA_VXLAN_LOCAL6];
    tunnel.local = netlink_ip(local).value_or(Ip());
    tunnel.port = ntohs(netlink_value<std::uint16_t>(vxlan[IFLA_VXLAN_PORT]));
    tunnel.mtu = netlink_value<unsigned>(attributes[IFLA_MTU]);
    tunnel.mac = netlink_value<Mac>(attributes[IFLA_ADDRESS]);
    tunnel.intact = (link.ifi_flags & IFF_UP) != 0;
  });
}

void read_addresses(Netlink& kernel, int index, Tunnel& tunnel) {
  for_each_answer(kernel, RTM_GETADDR, ifaddrmsg{}, [&](const auto& address, auto attributes) {
    const auto ip = netlink_ip(attributes[IFA_ADDRESS]);
    if (ip && static_cast<int>(address.ifa_index) == index && address.ifa_scope != RT_SCOPE_LINK)
      tunnel.addresses.insert(*ip);
  });
}

void read_peers(Netlink& kernel, int index, Tunnel& tunnel) {
  const auto take = [&](const ndmsg& entry, auto attributes) {
    const auto ip = netlink_ip(attributes[NDA_DST]);
    if (!ip || entry.ndm_ifindex != index || (entry.ndm_state & NUD_PERMANENT) == 0) return;
    const auto mac = netlink_value<Mac>(attributes[NDA_LLADDR]);
    if (entry.ndm_family == AF_BRIDGE)
      tunnel.nodes[mac] = *ip;
    else
      tunnel.neighbours[*ip] = mac;
  };
  for_each_answer(kernel, RTM_GETNEIGH, neighbour_header(AF_UNSPEC), take);
  for_each_answer(kernel, RTM_GETNEIGH, neighbour_header(AF_BRIDGE), take);
}

/// The family of the filter is that of the outer packets.
bool has_filter(const Tunnel& tunnel) {
  const auto rules = Netlink(NETLINK_NETFILTER).dump(nft::list_filter(tunnel.local.family));
  return std::ranges::count(rules, nft::filter_comment(tunnel), nft::comment_of) ==
         nft::kFilterRules;
}

NetlinkMessage link_request(int type, int flags, unsigned state = 0) {
  ifinfomsg link{};
  link.ifi_flags = link.ifi_change = state;
  auto made = request(type, flags | NLM_F_ACK, link);
  made.add_text(IFLA_IFNAME, kTunnelInterface);
  return made;
}

/// With its MAC from the start, or udev would replace that.
NetlinkMessage new_link(const Tunnel& tunnel) {
  auto made = link_request(RTM_NEWLINK, NLM_F_CREATE | NLM_F_EXCL);
  made.add(IFLA_ADDRESS, netlink_bytes(tunnel.mac));
  made.nest(IFLA_LINKINFO, [&](NetlinkMessage& info) {
    info.add_text(IFLA_INFO_KIND, "vxlan");
    info.nest(IFLA_INFO_DATA, [&](NetlinkMessage& vxlan) {
      const bool v4 = tunnel.local.family == Ip::Family::v4;
      vxlan.add(IFLA_VXLAN_ID, netlink_bytes(kNetworkId));
      vxlan.add(v4 ? IFLA_VXLAN_LOCAL : IFLA_VXLAN_LOCAL6, netlink_bytes(tunnel.local));
      vxlan.add(IFLA_VXLAN_PORT, netlink_bytes(htons(static_cast<std::uint16_t>(tunnel.port))));
      vxlan.add(IFLA_VXLAN_LEARNING, netlink_bytes(std::uint8_t{0}));
    });
  });
  return made;
}

/// Sends a command of ethtool that takes or gives one number.
std::uint32_t call_ethtool(std::uint32_t command, std::uint32_t value = 0) {
  const Fd socket(checked(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0)));
  ethtool_value data{command, value};
  ifreq call{};
  std::strncpy(call.ifr_name, kTunnelInterface, IFNAMSIZ - 1);
  call.ifr_data = reinterpret_cast<char*>(&data);
  checked(::ioctl(socket.get(), SIOCETHTOOL, &call));
  return data.data;
}

class TunnelWriter {
 public:
  void write(const Tunnel& wanted) {
    auto present = read_tunnel();
    if (present && std::tie(present->local, present->port, present->mac) !=
                       std::tie(wanted.local, wanted.port, wanted.mac)) {
      delete_tunnel();
      present.reset();
    }
    Netlink(NETLINK_NETFILTER).send(nft::replace_filter(wanted));  // before the port opens
    if (!present) kernel_.send({new_link(wanted)});
    call_ethtool(ETHTOOL_STXCSUM, wanted.offload ? 1 : 0);
    kernel_.send({link_request(RTM_NEWLINK, 0, IFF_UP).add(IFLA_MTU, netlink_bytes(wanted.mtu))});
    index_ = tunnel_index();
    const auto before = present.value_or(Tunnel());
    set_addresses(before, wanted);
    set_peers(before, wanted);
  }

 private:
  static int flags_of(bool adds) { return NLM_F_ACK | (adds ? NLM_F_CREATE | NLM_F_REPLACE : 0); }

  void change_address(int type, const Ip& ip) {
    const ifaddrmsg address{address_family(ip), static_cast<std::uint8_t>(ip.bits()), IFA_F_NODAD,
                            RT_SCOPE_UNIVERSE, static_cast<unsigned>(index_)};
    kernel_.send(
        {request(type, flags_of(type == RTM_NEWADDR), address).add(IFA_LOCAL, netlink_bytes(ip))});
  }

  /// AF_BRIDGE: where that MAC is. Any other family: the MAC of that address.
  void change_entry(int type, std::uint8_t family, const Mac& mac, const Ip& ip) {
    auto entry = neighbour_header(family);
    entry.ndm_ifindex = index_;
    entry.ndm_state = NUD_PERMANENT;
    entry.ndm_flags = family == AF_BRIDGE ? NTF_SELF : 0;
    kernel_.send({request(type, flags_of(type == RTM_NEWNEIGH), entry)
                      .add(NDA_LLADDR, netlink_bytes(mac))
                      .add(NDA_DST, netlink_bytes(ip))});
  }

  void set_addresses(const Tunnel& before, const Tunnel& wanted) {
    for (const auto& ip : wanted.addresses)
      if (!before.addresses.contains(ip)) change_address(RTM_NEWADDR, ip);
    for (const auto& ip : before.addresses)
      if (!wanted.addresses.contains(ip)) change_address(RTM_DELADDR, ip);
  }

  void set_peers(const Tunnel& before, const Tunnel& wanted) {
    for (const auto& [mac, ip] : before.nodes)
      if (!wanted.nodes.contains(mac)) change_entry(RTM_DELNEIGH, AF_BRIDGE, mac, ip);
    for (const auto& [ip, mac] : before.neighbours)
      if (!wanted.neighbours.contains(ip)) change_entry(RTM_DELNEIGH, address_family(ip), mac, ip);
    for (const auto& [mac, ip] : wanted.nodes)
      if (!before.nodes.contains(mac) || before.nodes.at(mac) != ip)
        change_entry(RTM_NEWNEIGH, AF_BRIDGE, mac, ip);
    for (const auto& [ip, mac] : wanted.neighbours)
      if (!before.neighbours.contains(ip) || before.neighbours.at(ip) != mac)
        change_entry(RTM_NEWNEIGH, address_family(ip), mac, ip);
  }

  Netlink kernel_{NETLINK_ROUTE};
  int index_ = 0;
};

[[noreturn]] void fail_tunnel(const char* doing, const std::system_error& fault) {
  const int code = fault.code().value();
  const char* remedy = "the kernel needs VXLAN and nftables: `modprobe -a vxlan nf_tables`";
  if (code == EPERM) remedy = "run as root";
  if (code == EADDRINUSE || code == EEXIST)
    remedy =
        "something else uses its UDP port (`ss -ulp`, `ip -d link show type vxlan`): remove that, "
        "or choose another port, as in vxlan:8472";
  throw Error(
      fmt::format("cannot {} the tunnel {}: {}", doing, kTunnelInterface, fault.code().message()),
      remedy);
}

}  // namespace

std::optional<Tunnel> read_tunnel() {
  const int index = tunnel_index();
  if (index == 0) return std::nullopt;
  try {
    Netlink kernel(NETLINK_ROUTE);
    Tunnel tunnel;
    read_link(kernel, index, tunnel);
    read_addresses(kernel, index, tunnel);
    read_peers(kernel, index, tunnel);
    tunnel.intact = tunnel.intact && has_filter(tunnel);
    tunnel.offload = call_ethtool(ETHTOOL_GTXCSUM) != 0;
    return tunnel;
  } catch (const std::system_error& fault) {
    fail_tunnel("read", fault);
  }
}

void write_tunnel(const Tunnel& tunnel) {
  try {
    TunnelWriter().write(tunnel);
  } catch (const std::system_error& fault) {
    fail_tunnel("set up", fault);
  }
}

void delete_tunnel() {
  const auto present = read_tunnel();
  if (!present) return;
  try {
    Netlink(NETLINK_ROUTE).send({link_request(RTM_DELLINK, 0)});
    Netlink(NETLINK_NETFILTER).send(nft::remove_filter(present->local.family));
  } catch (const std::system_error& fault) {
    fail_tunnel("remove", fault);
  }
}

}  // namespace kcluster
