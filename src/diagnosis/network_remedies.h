#pragma once
#include <string>

#include "base/net.h"

namespace kcluster {

/// "iptables" or "ip6tables".
std::string iptables_for(Ip::Family family);

/// That family's range of the cluster's podSubnet; a placeholder if it has none.
std::string pod_range(const std::string& pod_subnet, Ip::Family family);

/// Lets the traffic of pods past `rule`, as `iptables -S` prints it. Under a policy the new rules
/// come last, so that network policies still apply.
std::string accept_forwarded_remedy(const std::string& rule, const std::string& pod_subnet,
                                    Ip::Family family, bool ufw);

}  // namespace kcluster
