#include "host/pod_routes.h"

#include <fmt/format.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <sys/socket.h>

#include <algorithm>
#include <cstring>
#include <optional>

#include "base/error.h"
#include "host/fault.h"
#include "host/netlink.h"

namespace kcluster {
namespace {

rtmsg header(Ip::Family family) {
  rtmsg route{};
  route.rtm_family = family == Ip::Family::v4 ? AF_INET : AF_INET6;
  route.rtm_table = RT_TABLE_MAIN;
  route.rtm_protocol = kRouteProtocol;
  return route;
}

NetlinkMessage message(std::uint16_t type, std::uint16_t flags, const PodRoute& route) {
  auto body = header(route.pods.network.family);
  body.rtm_dst_len = static_cast<unsigned char>(route.pods.prefix);
  body.rtm_type = RTN_UNICAST;
  const bool tunnelled = route.tunnel_mtu != 0 && type == RTM_NEWROUTE;
  if (tunnelled) body.rtm_flags = RTNH_F_ONLINK;
  NetlinkMessage made(type, static_cast<std::uint16_t>(flags | NLM_F_ACK), netlink_bytes(body));
  made.add(RTA_DST, netlink_bytes(route.pods.network));
  made.add(RTA_GATEWAY, netlink_bytes(route.via));
  if (!tunnelled) return made;
  made.add(RTA_OIF, netlink_bytes(::if_nametoindex(kTunnelInterface)));
  made.nest(RTA_METRICS, [&](NetlinkMessage& m) { m.add(RTAX_MTU, netlink_bytes(route.tunnel_mtu)); });
  return made;
}

std::optional<PodRoute> parse(const std::string& body) {
  rtmsg route{};
  if (body.size() < sizeof route) return std::nullopt;
  std::memcpy(&route, body.data(), sizeof route);
  // An old kernel does not filter.
  if (route.rtm_protocol != kRouteProtocol || route.rtm_table != RT_TABLE_MAIN) return std::nullopt;
  auto attributes = netlink_attributes(std::string_view(body).substr(sizeof route));
  const auto pods = netlink_ip(attributes[RTA_DST]), via = netlink_ip(attributes[RTA_GATEWAY]);
  if (!pods || !via) return std::nullopt;
  const auto mtu = netlink_value<unsigned>(netlink_attributes(attributes[RTA_METRICS])[RTAX_MTU]);
  return PodRoute{{*pods, route.rtm_dst_len}, *via, mtu};
}

void read_family(Netlink& kernel, Ip::Family family, std::vector<PodRoute>& routes) {
  const auto body = header(family);
  for (const auto& answer : kernel.dump({RTM_GETROUTE, NLM_F_DUMP, netlink_bytes(body)}))
    if (auto route = parse(answer)) routes.push_back(*route);
}

[[noreturn]] void fail(const PodRoute& route, const char* doing, int code) {
  const auto pods = route.pods.text();
  const auto what = fmt::format("cannot {} the route to {} via {}", doing, pods, route.via.text());
  if (code == EEXIST)
    throw Error(what + ": another route to that subnet exists",
                fmt::format("see `ip route show {}` and delete what is not needed", pods));
  if (code == EPERM) throw Error(what + ": not permitted", "run as root");
  const auto why = fmt::format("{}: {}", what, std::strerror(code));
  const auto* remedy = "check that this node reaches that address directly, without a router";
  if (code == EINVAL || code == ENETUNREACH || code == EHOSTUNREACH) throw RefusedGateway(why, remedy);
  throw Error(why, remedy);
}

void send(const PodRoute& route, const char* doing, const NetlinkMessage& request) {
  try {
    Netlink(NETLINK_ROUTE).send({request});
  } catch (const std::system_error& fault) {
    fail(route, doing, fault.code().value());
  }
}

}  // namespace

std::vector<PodRoute> read_pod_routes() {
  std::vector<PodRoute> routes;
  try {
    Netlink kernel(NETLINK_ROUTE);
    for (const auto family : {Ip::Family::v4, Ip::Family::v6}) read_family(kernel, family, routes);
  } catch (const std::system_error& fault) {
    throw Error("cannot read the kernel's routes: " + fault.code().message());
  }
  std::sort(routes.begin(), routes.end());
  return routes;
}

void write_pod_route(const PodRoute& route) {
  const auto ours = read_pod_routes();
  const bool known = std::any_of(ours.begin(), ours.end(),
                                 [&](const PodRoute& each) { return each.pods == route.pods; });
  const int flags = NLM_F_CREATE | (known ? NLM_F_REPLACE : NLM_F_EXCL);
  send(route, "set", message(RTM_NEWROUTE, static_cast<std::uint16_t>(flags), route));
}

void delete_pod_route(const PodRoute& route) {
  const auto ours = read_pod_routes();
  if (std::find(ours.begin(), ours.end(), route) == ours.end()) return;
  send(route, "delete", message(RTM_DELROUTE, 0, route));
}

}  // namespace kcluster
