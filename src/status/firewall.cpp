#include "status/firewall.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/json_in.h"
#include "base/net.h"
#include "host/rfc3339.h"
#include "kube/rollout.h"
#include "kubernetes/firewall.h"
#include "kubernetes/readiness.h"
#include "plan/machines/few_names.h"

namespace kcluster {
namespace {

constexpr const char* kConsequence =
    "until the firewall runs, pods that start there are cut off, and the others keep the rules "
    "that they have";

/// A new Node gets its pod within seconds.
bool needs_a_pod(const Json& node, Time now) {
  const auto created = parse_time(string_in(node, "/metadata/creationTimestamp"));
  return readiness(node).ready && created && now - *created > Seconds(30);
}

bool has_address_of(const Json& node, Ip::Family family) {
  return std::ranges::any_of(list_in(node, "/status/addresses"), [&](const Json& each) {
    const auto ip = parse_ip(string_in(each, "/address"));
    return ip && ip->family == family;
  });
}

}  // namespace

bool is_firewall_on(const Json& network_map) {
  return string_in(network_map, std::string("/data/") + firewall::setting) == "true";
}

bool is_firewall_pod(const Json& pod) {
  return string_in(pod, "/metadata/namespace") == "kube-system" &&
         string_in(pod, "/metadata/labels/k8s-app") == firewall::name;
}

std::vector<Json> firewall_pods(const Client& api) {
  return api.list(std::string("/api/v1/namespaces/kube-system/pods?labelSelector=k8s-app%3D") +
                  firewall::name);
}

std::optional<Finding> firewall_pod_finding(const Json& pod, const Client& api, const LogTail& logs,
                                            Time now) {
  auto finding = network_pod_finding(pod, api, logs, now);
  if (finding && finding->weight == Finding::Weight::error) {
    finding->name = kFirewallDown;
    finding->what += std::string("; ") + kConsequence;
  }
  return finding;
}

std::vector<Finding> firewall_findings(const Json& network_map, const Json& daemon_set,
                                       const Json& kube_proxy, const Client& api,
                                       const LogTail& logs, Time now) {
  constexpr std::size_t kMostPods = 3;
  if (daemon_set.is_null())
    return {{Finding::Weight::error, kFirewallDown, "",
             fmt::format("the firewall's DaemonSet kube-system/{} is gone from all nodes; {}",
                         firewall::name, kConsequence),
             firewall::how_to_switch(string_in(network_map, "/data/kind"), true)}};
  const auto& ready = value_in(daemon_set, "/status/numberReady");
  if (ready >= value_in(daemon_set, "/status/desiredNumberScheduled") &&
      ready >= value_in(kube_proxy, "/status/desiredNumberScheduled"))
    return {};
  auto pods = firewall_pods(api);
  std::ranges::stable_partition(pods, [&](const Json& pod) { return !is_starting(pod, now); });
  std::vector<Finding> findings;
  std::set<std::string> served;
  for (const auto& pod : pods) {
    served.insert(string_in(pod, "/spec/nodeName"));
    if (findings.size() == kMostPods) continue;
    if (const auto finding = firewall_pod_finding(pod, api, logs, now))
      findings.push_back(*finding);
  }
  std::vector<std::string> without;
  api.for_each("/api/v1/nodes", [&](const Json& node) {
    if (const auto name = string_in(node, "/metadata/name");
        needs_a_pod(node, now) && !served.contains(name))
      without.push_back(name);
  });
  // Without any count its controller has not seen it yet.
  if (without.empty() || value_in(daemon_set, "/status/observedGeneration").is_null())
    return findings;
  const auto why = why_no_pod_is_created(daemon_set, api);
  findings.push_back(
      {Finding::Weight::error, kFirewallDown, "",
       fmt::format("the firewall has no pod on {}{}; {}", few_names(without),
                   why.empty() ? "" : " (" + why + ")", kConsequence),
       fmt::format("`kubectl -n kube-system describe daemonset {}` shows why", firewall::name)});
  return findings;
}

std::optional<Finding> unfiltered_family(const Json& network_map, const Client& api) {
  const auto ranges = parse_cidrs(string_in(network_map, "/data/podSubnet"));
  if (!ranges || ranges->size() < 2) return std::nullopt;
  const auto nodes = api.list("/api/v1/nodes");
  for (const auto& range : *ranges) {
    const auto family = range.network.family;
    std::vector<std::string> names;
    for (const auto& node : nodes)
      if (!has_address_of(node, family)) names.push_back(string_in(node, "/metadata/name"));
    if (!names.empty())
      return Finding{Finding::Weight::warning, "NetworkPolicy", "",
                     fmt::format("NetworkPolicies do not apply to IPv{0} on {1}, because the "
                                 "firewall needs an IPv{0} address in the Node",
                                 family == Ip::Family::v4 ? 4 : 6, few_names(names)),
                     fmt::format("set the kubelet's --node-ip to an address of each IP family, and "
                                 "delete that node's pod of {}",
                                 firewall::name)};
  }
  return std::nullopt;
}

}  // namespace kcluster
