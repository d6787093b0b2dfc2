#include "diagnosis/network_remedies.h"

#include <fmt/format.h>

#include "base/shell.h"
#include "base/text.h"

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

std::string accept_forwarded_remedy(const DropChain& chain, const std::string& pod_subnet) {
  std::vector<Ip::Family> families;
  for (const auto& range : parse_cidrs(pod_subnet).value_or(std::vector<Cidr>{}))
    if (chain.covers(range.network.family)) families.push_back(range.network.family);
  if (families.empty())
    families.push_back(chain.covers(Ip::Family::v4) ? Ip::Family::v4 : Ip::Family::v6);
  std::vector<std::string> commands;
  for (const auto family : families)
    for (const auto* side : {"saddr", "daddr"})
      commands.push_back(fmt::format("nft insert rule {} {} {} {} {} {} accept", chain.family,
                                     shell_word(chain.table), shell_word(chain.name),
                                     family == Ip::Family::v4 ? "ip" : "ip6", side,
                                     pod_range(pod_subnet, family)));
  return "`" + join(commands, " && ") +
         "`, and the same in your firewall's configuration, such as /etc/nftables.conf";
}

}  // namespace kcluster
