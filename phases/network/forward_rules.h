#pragma once
#include <vector>

#include "base/event.h"
#include "base/net.h"
#include "host/system.h"

namespace kcluster {

/// Where the policy of iptables' FORWARD chain is DROP, as Docker and ufw set it, appends rules
/// that accept traffic from and to these ranges. The administrator's own rules come first.
void accept_pod_traffic(const std::vector<Cidr>& ranges, System& system, const Tell& tell);

void remove_pod_traffic_rules(System& system);

}  // namespace kcluster
