#include "observe/blocked_kubelet.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/host_port.h"
#include "base/json_in.h"
#include "base/net.h"
#include "base/text.h"
#include "diagnosis/network_remedies.h"
#include "http/transfer_errors.h"
#include "kubernetes/ports.h"
#include "status/time_left.h"

namespace kcluster {
namespace {

/// It asks without TLS, because libcurl may count a slow TLS handshake as part of connecting.
bool drops_connections(const std::string& address, const ReadPorts& ports) {
  constexpr Seconds kConnectLimit{3};
  Endpoint kubelet;
  kubelet.url = "http://" + host_port(address, ports::kubelet);
  kubelet.timeout = kConnectLimit;
  return attempt_in_time<NoConnection>([&] { return ports.http(kubelet)->get("/"); }).late;
}

std::string lease_renewal(const std::string& node, const Client& api) {
  const auto lease =
      api.get("/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/" + node);
  return string_in(lease.value_or(Json()), "/spec/renewTime");
}

std::string firewall_remedy(const NodeStatus& node, std::span<const NodeStatus> all) {
  std::vector<std::string> sources;
  for (const auto& each : all)
    if (std::ranges::count(each.roles, "control-plane") > 0 && parse_ip(each.address))
      sources.push_back(each.address);
  const auto address = parse_ip(node.address);
  auto remedy =
      fmt::format("on {}, open TCP port {} for the control planes", node.name, ports::kubelet);
  if (sources.empty() || !address) return remedy;
  return fmt::format(
      "{}: `{} -I INPUT -s {} -p tcp --dport {} -j ACCEPT`, and keep that rule in your firewall's "
      "configuration",
      remedy, iptables_for(address->family), join(sources, ","), ports::kubelet);
}

}  // namespace

std::optional<Finding> blocked_kubelet(const NodeStatus& node, std::span<const NodeStatus> all,
                                       const Client& api, const ReadPorts& ports) {
  constexpr Seconds kRenewalLimit{15};  // a kubelet renews its Lease every 10 s
  const TimeLeft time(ports.clock, kRenewalLimit);
  const auto renewal = lease_renewal(node.name, api);
  if (node.address.empty() || !drops_connections(node.address, ports)) return std::nullopt;
  while (lease_renewal(node.name, api) == renewal)
    if (!time.rest()) return std::nullopt;
  return Finding{
      Finding::Weight::error, "kubelet", node.name,
      fmt::format("{} renews its Lease, but accepts no connection on {}, so logs and exec hang: "
                  "a firewall drops the packets",
                  node.name, host_port(node.address, ports::kubelet)),
      firewall_remedy(node, all)};
}

}  // namespace kcluster
