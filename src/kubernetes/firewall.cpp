#include "kubernetes/firewall.h"

#include <fmt/format.h>

namespace kcluster::firewall {

bool is_chain(std::string_view chain) {
  return chain.starts_with("KUBE-ROUTER-") || chain.starts_with("KUBE-NWPLCY-") ||
         chain.starts_with("KUBE-POD-FW-");
}

bool is_ipset(std::string_view set) {
  constexpr std::string_view kIpv6 = "inet6:";
  if (set.starts_with(kIpv6)) set.remove_prefix(kIpv6.size());
  return set.starts_with("KUBE-SRC-") || set.starts_with("KUBE-DST-") ||
         set == "kube-router-local-pods";
}

std::string how_to_switch(std::string_view network, bool on) {
  return fmt::format(
      "set `networkPolicies: {1}` in the file of `apply`, or run on a control plane "
      "`kcluster init phase pod-network --pod-network {0} --network-policies={1}`",
      network, on);
}

}  // namespace kcluster::firewall
