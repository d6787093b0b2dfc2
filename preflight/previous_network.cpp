#include <fmt/format.h>

#include <algorithm>

#include "host/routes.h"
#include "kube/node_network.h"
#include "kubernetes/pod_networks.h"
#include "preflight/checks.h"

// What the pod network of a previous cluster left on the node.
namespace kcluster {
namespace {

constexpr const char* kCheck = "PreviousPodNetwork";
constexpr const char* kCleanNetwork = "`kcluster reset --clean-network`";

void check_cni_files(const CheckPlan& plan, const Files& files, Findings& out) {
  for (const auto& name : cni_configurations(files)) {
    const auto network = network_of_cni_file(name);
    const auto path = fmt::format("{}/{}", cni::directory, name);
    if (network.empty() && name.find("multus") != std::string::npos) continue;  // it delegates
    if (name < plan.cni_file)
      out.push_back(error(
          kCheck,
          fmt::format("the runtime would use {} instead of this cluster's {}", path, plan.cni_file),
          network.empty() ? "move that file out of its directory" : kCleanNetwork));
    else if (plan.cni_file.empty() && !network.empty() && plan.beginning == Beginning::fresh)
      out.push_back(
          warning(kCheck, fmt::format("{} is left from {}", path, network),
                  fmt::format("unless this cluster uses {}, too: {}", network, kCleanNetwork)));
  }
}

/// Another network's route into the pod range takes traffic away from the new pods.
void check_pod_routes(const CheckPlan& plan, const Files& files, Findings& out) {
  const bool bridge = plan.cni_file == cni::bridge_file;
  for (const auto& route : read_routes(files)) {
    const auto overlaps = [&](const Cidr& range) { return range.overlaps(route.destination); };
    if (route.destination.prefix == 0 || std::ranges::none_of(plan.pod_ranges, overlaps)) continue;
    if (route.is_blackhole())
      return out.push_back(warning(
          kCheck,
          fmt::format("a blackhole route, as Calico leaves them, drops what is sent to {} in the "
                      "pod range",
                      route.destination.text()),
          fmt::format("`ip route delete blackhole {}`, or {}", route.destination.text(),
                      kCleanNetwork)));
    if (!is_pod_interface(route.interface) || route.interface == "lo" ||
        (bridge && route.interface.starts_with("kcluster")))
      continue;
    // Without another network's name, the link may be this very network's.
    const bool foreign =
        bridge || (!plan.cni_file.empty() && route.interface.starts_with("kcluster"));
    return out.push_back(finding(
        foreign ? Finding::Weight::error : Finding::Weight::warning, kCheck,
        fmt::format("the link {} of a previous pod network has a route to {} in the pod range",
                    route.interface, route.destination.text()),
        kCleanNetwork));
  }
}

}  // namespace

Findings check_previous_network(const CheckPlan& plan, const ReadPorts& look) {
  Findings out;
  check_cni_files(plan, look.files, out);
  if (plan.beginning == Beginning::fresh) check_pod_routes(plan, look.files, out);
  return out;
}

}  // namespace kcluster
