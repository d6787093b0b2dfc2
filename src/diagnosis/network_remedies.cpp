#include "diagnosis/network_remedies.h"

#include <fmt/format.h>

namespace kcluster {

std::string iptables_for(Ip::Family family) {
  return family == Ip::Family::v4 ? "iptables" : "ip6tables";
}

std::string pod_range(const std::string& pod_subnet, Ip::Family family) {
  for (const auto& each : parse_cidrs(pod_subnet).value_or(std::vector<Cidr>{}))
    if (each.network.family == family) return each.text();
  return "POD_SUBNET";
}

std::string accept_forwarded_remedy(const std::string& rule, const std::string& pod_subnet,
                                    Ip::Family family, bool ufw) {
  const auto range = pod_range(pod_subnet, family);
  if (ufw) return fmt::format("`ufw route allow from {0} && ufw route allow to {0}`", range);
  return fmt::format(
      "`{0} {2} FORWARD -s {1} -j ACCEPT && {0} {2} FORWARD -d {1} -j ACCEPT`, and the same in "
      "your "
      "firewall's configuration",
      iptables_for(family), range, rule.starts_with("-P ") ? "-A" : "-I");
}

}  // namespace kcluster
