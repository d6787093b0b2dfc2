#pragma once
#include <array>
#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "base/net.h"

namespace kcluster {

/// The way from this node to the pods of another one.
struct PodRoute {
  Cidr pods;  ///< that node's range
  /// Of the same family: that node itself on a segment of ours, or its end of the tunnel.
  Ip via;
  unsigned tunnel_mtu = 0;  ///< of a route through the tunnel; 0: a direct route
  auto operator<=>(const PodRoute& other) const = default;
};

using Mac = std::array<std::uint8_t, 6>;

/// The bridge that the pods of a node are on.
inline constexpr const char* kBridgeInterface = "kcluster0";
inline constexpr const char* kTunnelInterface = "kcluster-vxlan";

/// This node's VXLAN device, with what it knows of the other nodes.
struct Tunnel {
  Ip local;  ///< the node's address, which the outer packets carry
  unsigned port = 0;
  unsigned mtu = 0;
  Mac mac{};
  std::set<Ip> addresses = {};        ///< of the device
  std::map<Ip, Mac> neighbours = {};  ///< the addresses of the other nodes' devices
  std::map<Mac, Ip> nodes = {};       ///< where those are; packets of anyone else are dropped
  bool intact = true;                 ///< the device is up, and the filter is in place
  bool offload = false;               ///< of checksums, and with that of segmentation
  bool operator==(const Tunnel& other) const = default;
};

/// What leaves those pods goes out under the node's own address, unless it goes to an exception.
struct Masquerade {
  Cidr from;
  std::vector<Cidr> except;  ///< of the same family
  bool operator==(const Masquerade& other) const = default;
};

}  // namespace kcluster
