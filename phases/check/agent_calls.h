#pragma once
#include <string>
#include <vector>

#include "diagnosis/check_evidence.h"
#include "machines/transport/remote.h"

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

/// The agent removes that run's objects if the connection ends before end_check().
void begin_check(Remote& remote, const std::string& run);
NodeProbes probe_from_pod(Remote& remote, const NodeProbes& task);
NodeNetwork describe_network(Remote& remote, const std::string& address,
                             const Remote::Words& destinations);
void end_check(Remote& remote);

}  // namespace agent

}  // namespace kcluster
