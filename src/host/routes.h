#pragma once
#include <optional>
#include <vector>

#include "base/net.h"
#include "host/files.h"

namespace kcluster {

/// A row of the kernel's main routing tables.
struct Route {
  Cidr destination;  ///< prefix 0: a default route
  std::string interface;
  Ip gateway;  ///< unspecified: on the link itself

  /// It drops packets, as those do that Calico adds for a node's own blocks of addresses.
  bool is_blackhole() const { return interface == "*"; }
};

/// From /proc/net/route and /proc/net/ipv6_route, IPv4 first; malformed lines are left out.
std::vector<Route> read_routes(const Files& files);

/// The route that the kernel would take to that address, by the longest prefix; nullopt: none.
std::optional<Route> route_to(const Ip& address, const std::vector<Route>& routes);

}  // namespace kcluster
