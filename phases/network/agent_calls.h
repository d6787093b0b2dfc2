#pragma once
#include <set>
#include <string>
#include <vector>

#include "machines/transport/operation.h"

/// How a machine's agent tests the network. `own` is always the machine's address.
namespace kcluster::agent {

struct UdpListenRequest {
  std::string own;
  unsigned port = 0;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(UdpListenRequest, own, port)

struct UdpSendRequest {
  std::string own;
  std::vector<std::string> targets;
  unsigned port = 0;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(UdpSendRequest, own, targets, port)

struct PodPacketsRequest {
  std::string own;
  std::set<std::string> targets;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(PodPacketsRequest, own, targets)

struct VirtualIpRequest {
  std::string address, own;
  bool is_new = false;
};
void to_json(Json& json, const VirtualIpRequest& request);
void from_json(const Json& json, VirtualIpRequest& request);

/// False if its tunnel has that UDP port already. Fails if something else has.
inline constexpr Operation<UdpListenRequest, bool> listen_for_tunnel{"udp-listen"};
inline constexpr Operation<UdpSendRequest, void> send_udp{"udp-send"};
/// Whom it has heard since it began to listen.
inline constexpr Operation<Nothing, std::set<std::string>> udp_senders{"udp-senders"};
inline constexpr Operation<Nothing, void> stop_listening{"udp-close"};

/// As in host/pod_packets.h. The first call of the second begins to listen.
inline constexpr Operation<PodPacketsRequest, void> send_pod_packets{"pod-packets-send"};
inline constexpr Operation<Nothing, std::set<std::string>> pod_packet_senders{
    "pod-packets-senders"};

/// The interface that would hold the address. Fails if there is none, or if the address is new and
/// another machine has it.
inline constexpr Operation<VirtualIpRequest, std::string> check_virtual_ip{"virtual-ip"};

}  // namespace kcluster::agent
