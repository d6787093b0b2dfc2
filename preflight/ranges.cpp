#include <fmt/format.h>
#include <algorithm>

#include "host/routes.h"
#include "kubernetes/pod_networks.h"
#include "preflight/checks.h"

namespace kcluster {
namespace {

/// A range, and what follows if it overlaps the host's network.
struct Range {
  const Cidr& cidr;
  std::string_view name;
  std::string remedy;
  Finding::Weight weight = Finding::Weight::warning;
};

bool judge_addresses(const Range& range, const Facts& facts, Findings& out) {
  for (const auto& address : facts.addresses) {
    const auto ip = parse_ip(address.ip);
    if (!ip || !range.cidr.contains(*ip) || address.loopback || is_pod_interface(address.interface))
      continue;
    out.push_back(finding(range.weight, "NetworkRanges",
                          fmt::format("the {} range {} contains this node's own address {} ({})",
                                      range.name, range.cidr.text(), address.ip, address.interface),
                          range.remedy));
    return false;
  }
  return true;
}

// What lies behind a gateway stays reachable but for the hosts in the range.
void judge_routes(const Range& range, const std::vector<Route>& routes, Findings& out) {
  for (const auto& route : routes) {
    if (route.destination.prefix == 0 || is_pod_interface(route.interface)) continue;
    if (!route.destination.overlaps(range.cidr) || route.is_blackhole()) continue;
    const bool on_link = route.gateway.unspecified();
    out.push_back(
        finding(on_link ? range.weight : Finding::Weight::warning, "NetworkRanges",
                fmt::format("the {} range {} overlaps this host's route to {} at {}", range.name,
                            range.cidr.text(), route.destination.text(), route.interface),
                range.remedy));
    return;
  }
}

std::vector<Range> ranges(const CheckPlan& plan) {
  const auto remedy = [&](const char* key) {
    return plan.ranges_in_use
               ? kRangeInUseRemedy
               : fmt::format("choose another range for networking.{} in the configuration", key);
  };
  // The built-in network hands out the whole range, and does not masquerade what goes to it.
  const bool is_fatal = !plan.ranges_in_use && plan.cni_file == cni::bridge_file;
  std::vector<Range> out;
  for (const auto& cidr : plan.pod_ranges)
    out.push_back({cidr, "pod", remedy("podSubnet"),
                   is_fatal ? Finding::Weight::error : Finding::Weight::warning});
  for (const auto& cidr : plan.service_ranges)
    out.push_back({cidr, "service", remedy("serviceSubnet")});
  return out;
}

}  // namespace

Findings check_ranges(const CheckPlan& plan, const ReadPorts& look) {
  const auto facts = look.system.facts();
  const auto routes = read_routes(look.files);
  Findings out;
  for (const auto& range : ranges(plan))
    if (judge_addresses(range, facts, out)) judge_routes(range, routes, out);
  return out;
}

// The kernel needs a route before kube-proxy's rules get to change a packet's destination.
Findings check_service_route(const CheckPlan& plan, const ReadPorts& look) {
  const auto routes = read_routes(look.files);
  if (routes.empty()) throw NotChecked("the kernel shows no routes");
  Findings out;
  for (const auto& range : plan.service_ranges) {
    if (route_to(range.network, routes)) continue;
    const auto own = std::ranges::find_if(routes, [&](const Route& route) {
      return route.destination.contains(parse_ip(plan.advertise_address).value_or(Ip()));
    });
    out.push_back(warning(
        "ServiceRoute",
        fmt::format("there is no default route and none to {}, so pods on the host's network, "
                    "such as Calico's and flannel's, cannot reach Services",
                    range.text()),
        fmt::format("`ip route add {} dev {}`, and add that route to the network configuration",
                    range.text(), own == routes.end() ? "INTERFACE" : own->interface)));
  }
  return out;
}

}  // namespace kcluster
