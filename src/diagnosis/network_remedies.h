#pragma once
#include <string>

#include "base/net.h"
#include "diagnosis/check_evidence.h"

namespace kcluster {

/// "iptables" or "ip6tables".
std::string iptables_for(Ip::Family family);

/// That family's range of the cluster's podSubnet; a placeholder if it has none.
std::string pod_range(const std::string& pod_subnet, Ip::Family family);

/// Lets the traffic of pods past `rule`, as `iptables -S` prints it. Under a policy the new rules
/// come last, so that network policies still apply.
std::string accept_forwarded_remedy(const std::string& rule, const std::string& pod_subnet,
                                    Ip::Family family, bool ufw);

/// The same for a chain of nftables, in each IP family that it and the pods have. The new rules
/// come first: network policies are in other tables, which still see the packets.
std::string accept_forwarded_remedy(const DropChain& chain, const std::string& pod_subnet);

}  // namespace kcluster
