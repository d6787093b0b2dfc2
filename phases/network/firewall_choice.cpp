#include <fmt/format.h>

#include "base/attempt.h"
#include "base/error.h"
#include "kubernetes/firewall.h"
#include "node/cluster_objects.h"
#include "node/preflight.h"
#include "phases/network/firewall.h"
#include "status/pod_network.h"

namespace kcluster {
namespace {

/// A dry run loads no bundle, and its node may have no runtime yet.
bool has_image(const FirewallPlan& plan, Ports& ports) {
  if (plan.is_dry_run) return true;
  if (!plan.is_pulled_earlier) pull_firewall_image(plan, ports);
  return ports.cri(plan.cri_socket)->has_image(firewall::image);
}

}  // namespace

void pull_firewall_image(const FirewallPlan& plan, Ports& ports) {
  if (!plan.may_pull) return;
  const PullPlan pull{.images = {firewall::image}};
  for (const auto& failure : try_pulls(pull, *ports.cri(plan.cri_socket), ports.clock, ports.tell))
    tell(ports.tell, {Event::Kind::warning, "firewall", failure.what});
}

std::optional<bool> settle_firewall(const PodNetworkPlan& plan, const Client& api, Ports& ports) {
  const auto chosen = plan.firewall.chosen;
  const bool is_new = !has_builtin_network(api);
  if (!chosen.value_or(is_new) || has_firewall(api)) return chosen;
  const auto do_without = [&](const std::string& cause, const std::string& remedy) {
    tell(ports.tell,
         {Event::Kind::warning, "firewall",
          fmt::format("the cluster will not enforce NetworkPolicies, because {}; {}, and then {}",
                      cause, remedy,
                      firewall::how_to_switch(builtin_network_name(plan.vxlan_port), true))});
    return std::nullopt;
  };
  if (chosen) refuse_second_firewall(api);
  if (!chosen && !api.get(kProxyDaemonSet))
    return do_without("it has no kube-proxy, through which the firewall reaches the API server",
                      "make Services work");
  if (!has_image(plan.firewall, ports)) {
    const auto lack = fmt::format("this node lacks the firewall's image {}", firewall::image);
    const std::string supply = "let the nodes reach docker.io or a mirror, or give them the image";
    if (chosen) throw Error(lack, supply + ", and run the same command again");
    return do_without(lack, supply);
  }
  if (!is_new) tell(ports.tell, {Event::Kind::notice, "firewall", policies_that_begin(api)});
  return true;
}

}  // namespace kcluster
