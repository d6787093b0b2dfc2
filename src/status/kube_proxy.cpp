#include "status/kube_proxy.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "base/host_port.h"
#include "base/json_in.h"
#include "base/net.h"
#include "base/timed_out.h"
#include "kube/stored_yaml.h"
#include "kubernetes/api_balancer.h"
#include "kubernetes/names.h"
#include "kubernetes/paths.h"
#include "kubernetes/ports.h"
#include "kubernetes/remedy_commands.h"
#include "plan/pods/static_pod.h"
#include "status/components.h"
#include "status/nodes.h"

namespace kcluster {
namespace {

constexpr Millis kProxyServerTimeout{3000};

struct ControlPlaneAddresses {
  NodeStatus node;
  std::string endpoint;            ///< "HOST:PORT" of its API server
  std::vector<std::string> hosts;  ///< all its names and addresses
};

/// None for a kubelet, which may not list them.
std::vector<ControlPlaneAddresses> control_plane_addresses(const Client& api) {
  const auto list = [&](const std::string& path) {
    return api.get_if_allowed(path).value_or(Json());
  };
  const auto nodes = list(std::string("/api/v1/nodes?labelSelector=") + names::control_plane_label);
  const auto servers = mirror_pods(
      list("/api/v1/namespaces/kube-system/pods?labelSelector=component%3Dkube-apiserver"));
  std::vector<ControlPlaneAddresses> all;
  for (const auto& object : list_in(nodes, "/items")) {
    const auto node = node_status(object);
    const auto pod = std::ranges::find(servers, node.name, &MirrorPod::node);
    const auto endpoint = pod == servers.end() || pod->address.empty()
                              ? host_port(node.address, ports::apiserver)
                              : pod->address;
    all.push_back({node, endpoint, {node.name, url_host("https://" + endpoint)}});
    for (const auto& address : list_in(object, "/status/addresses"))
      all.back().hosts.push_back(string_in(address, "/address"));
  }
  return all;
}

/// A kubelet may not read the DaemonSet.
bool is_proxy_deleted(const Client& api) {
  const auto found = attempt(
      [&] { return api.get("/apis/apps/v1/namespaces/kube-system/daemonsets/kube-proxy"); });
  return found && !*found;
}

/// `endpoint` is where kube-proxy should go instead. `apply` moves it only to the API balancer.
std::string repointing_remedy(const std::string& endpoint) {
  if (endpoint == api_balancer::endpoint)
    return fmt::format(
        "`{}`; without a file, on a control plane: `kcluster reconfigure endpoint --api-balancer`",
        remedy_commands::apply);
  return "on a control plane: `kcluster reconfigure endpoint " + endpoint + "`";
}

std::string ready_endpoint(const std::vector<ControlPlaneAddresses>& control_planes) {
  for (const auto& each : control_planes)
    if (each.node.ready) return each.endpoint;
  return "HOST:PORT";
}

}  // namespace

std::optional<std::string> kube_proxy_server(const Client& api) {
  const auto kubeconfig = stored_yaml("kube-proxy", "kubeconfig.conf", api);
  if (!kubeconfig) return std::nullopt;
  return string_in(*kubeconfig, "/clusters/0/cluster/server");
}

SeenProxyServer look_at_proxy_server(const Client& api, const Endpoint& asked,
                                     const ReadPorts& ports) {
  const auto url = kube_proxy_server(api).value_or("");
  if (!url.starts_with("https://")) return {};
  const auto host = url_host(url);
  if (host == "localhost" || parse_ip(host).value_or(Ip()).loopback() || is_proxy_deleted(api))
    return {};

  const auto control_planes = control_plane_addresses(api);
  const auto owner = std::ranges::find_if(
      control_planes, [&](const auto& each) { return std::ranges::count(each.hosts, host) > 0; });
  const bool has_owner = owner != control_planes.end();
  SeenProxyServer seen{has_owner && control_planes.size() > 1 ? owner->node.name : "", {}};
  if (url == asked.url) return seen;

  const auto endpoint =
      string_in(stored_yaml(names::kubeadm_config, "ClusterConfiguration", api).value_or(Json()),
                "/controlPlaneEndpoint");
  const bool is_endpoint = !endpoint.empty() && url_host("https://" + endpoint) == host;
  const bool is_stale = !control_planes.empty() && !has_owner && !is_endpoint;
  const bool is_down = has_owner && owner->node.silent;
  // From outside the cluster, its own addresses may be out of reach.
  if (!is_stale && !is_down && !ports.files.look(paths::kubelet_conf)) return seen;

  // Even a stale address may be a load balancer that somebody has entered by hand.
  Endpoint server{url, asked.authorities};
  server.timeout = std::min(kProxyServerTimeout, ports.patience);
  const auto response = attempt_in_time([&] { return ports.http(server)->get("/livez"); });
  if (response || (response.late && !is_stale && !is_down)) return seen;

  const auto why = is_stale  ? "that address is no longer a control plane"
                   : is_down ? owner->node.name + " is down"
                             : response.why;
  const auto other = endpoint.empty() || is_endpoint ? ready_endpoint(control_planes) : endpoint;
  seen.fault = Finding{
      Finding::Weight::error, "kube-proxy", "",
      fmt::format("kube-proxy's ConfigMap points to {}, so changes to Services have no effect: {}",
                  url, why),
      (is_stale ? "" : "bring that address back; or to use another one, ") +
          repointing_remedy(other)};
  return seen;
}

}  // namespace kcluster
