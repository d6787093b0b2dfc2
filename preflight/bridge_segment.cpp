#include <fmt/format.h>

#include "host/routes.h"
#include "kubernetes/pod_networks.h"
#include "preflight/checks.h"

namespace kcluster {

Findings check_bridge_segment(const CheckPlan& plan, const ReadPorts& look) {
  const auto peer = parse_ip(plan.bridge_peer);
  const auto route =
      peer && !peer->loopback() ? route_to(*peer, read_routes(look.files)) : std::nullopt;
  if (!route || route->gateway.unspecified()) return {};
  return {{Finding::Weight::error, "BridgeSegment", "",
           fmt::format("the cluster's bridge network needs all nodes on one network segment, but "
                       "this machine reaches {} through the router {}",
                       peer->text(), route->gateway.text()),
           std::string("move the machine to that segment, or ") + kUseVxlan}};
}

}  // namespace kcluster
