#pragma once
#include <string>
#include <vector>

#include "diagnosis/check_evidence.h"
#include "machines/transport/operation.h"

namespace kcluster {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Probe, kind, address, node, result, only_ping_works)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(NodeProbes, pod, probes, limit_ms, virtual_ip, holders,
                                   addresses, urls, tries_denial, is_denied)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(DropRule, text, forward, packets)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(DropChain, family, table, name, accept_rules)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(NodeNetwork, forwards_ipv4, forwards_ipv6, bypasses_iptables,
                                   ufw, drop_rules, unrouted, interface, mtu, drop_chains)

/// What `check` asks of a machine's agent.
namespace agent {

struct BeginCheckRequest {
  std::string run;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(BeginCheckRequest, run)

struct PodProbeRequest {
  NodeProbes task;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(PodProbeRequest, task)

struct NetworkRequest {
  std::string address;
  std::vector<std::string> destinations;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(NetworkRequest, address, destinations)

/// The agent removes that run's objects if the connection ends before end_check.
inline constexpr Operation<BeginCheckRequest, void> begin_check{"check-begin"};
inline constexpr Operation<PodProbeRequest, NodeProbes> probe_from_pod{"check-probe"};
inline constexpr Operation<NetworkRequest, NodeNetwork> describe_network{"check-network"};
inline constexpr Operation<Nothing, void> end_check{"check-end"};

}  // namespace agent

}  // namespace kcluster
