#include "host/tunnel.h"

#include <catch2/catch.hpp>

#include "host/pod_routes.h"
#include "host/probe.h"
#include "tests/support/private_network.h"

namespace kcluster {
namespace {

Tunnel tunnel_with_nodes(bool over_ipv6, int count) {
  Tunnel tunnel{*parse_ip(over_ipv6 ? "fd00::1" : "192.0.2.1"), 4789, 1430, {2, 0, 0, 0, 0, 1}};
  tunnel.addresses = {*parse_ip("10.244.0.0"), *parse_ip("fd00:1::")};
  for (int i = 1; i <= count; ++i) {
    const auto number = static_cast<std::uint64_t>(i);
    const Mac mac{
        2, 1, 0, 0, static_cast<std::uint8_t>(i / 256), static_cast<std::uint8_t>(i % 256)};
    tunnel.nodes[mac] = *nth_ip(*parse_cidr(over_ipv6 ? "fd00:9::/64" : "198.18.0.0/16"), number);
    tunnel.neighbours[*nth_ip(*parse_cidr("10.128.0.0/9"), number * 256)] = mac;
  }
  tunnel.neighbours[*parse_ip("fd00:1:1::")] = tunnel.nodes.begin()->first;
  return tunnel;
}

}  // namespace

TEST_CASE("the kernel takes a tunnel, follows its nodes, and lets it go") {
  if (!PrivateNetwork::possible()) FAIL("left out: a network of its own needs root");
  const bool over_ipv6 = GENERATE(false, true);
  PrivateNetwork::within([&] {
    const auto small = tunnel_with_nodes(over_ipv6, 2), large = tunnel_with_nodes(over_ipv6, 1500);
    const std::vector<PodRoute> routes{
        {*parse_cidr("10.128.1.0/24"), *parse_ip("10.128.1.0"), 1350},
        {*parse_cidr("fd00:1:1::/64"), *parse_ip("fd00:1:1::"), 1350}};
    write_tunnel(small);
    for (const auto& route : routes) write_pod_route(route);
    auto fast = small;
    fast.offload = true;
    for (const auto& tunnel : {small, fast, large, small}) {
      write_tunnel(tunnel);
      CHECK(read_tunnel() == tunnel);
      CHECK(read_pod_routes() == routes);
    }
    delete_pod_route(routes.back());
    CHECK(read_pod_routes().size() == 1);
    CHECK_THROWS_WITH(UdpListener(small.local.text(), 4789),
                      Catch::Contains("cannot use UDP port 4789"));

    auto moved = small;
    moved.port = 8472;
    write_tunnel(moved);
    CHECK(read_tunnel() == moved);
    delete_tunnel();
    CHECK_FALSE(read_tunnel());
  });
}

TEST_CASE("a ping tells a machine that replies from one that is not there") {
  if (!PrivateNetwork::possible()) FAIL("left out: a network of its own needs root");
  PrivateNetwork::within([&] {
    ifinfomsg up{};
    up.ifi_flags = up.ifi_change = IFF_UP;
    Netlink(NETLINK_ROUTE)
        .send({NetlinkMessage(RTM_NEWLINK, NLM_F_ACK, netlink_bytes(up))
                   .add_text(IFLA_IFNAME, "lo")});
    for (const auto* address : {"192.0.2.1", "::1"}) CHECK(answers_ping(address, Seconds(30)));
    for (const auto* address : {"192.0.2.9", "fd00::9", "no address"})
      CHECK_FALSE(answers_ping(address, Millis(50)));
  });
}

}  // namespace kcluster
