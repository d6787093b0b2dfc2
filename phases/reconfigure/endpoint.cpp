#include "phases/reconfigure/endpoint.h"

#include "base/text.h"
#include "node/api.h"
#include "node/endpoint/api_balancer.h"
#include "node/endpoint/virtual_ip.h"
#include "base/host_port.h"

namespace kcluster {
namespace {

using Row = Phase<EndpointPlan>;

bool is_control_plane(const EndpointPlan& plan) { return plan.node.control_plane; }

template <void (*name)(const EndpointPlan&, Client&)>
void in_cluster(const EndpointPlan& plan, Ports& ports) {
  auto api = admin_client(plan.api, ports.files, ports.http, ports.clock);
  name(plan, api);
}

constexpr Row control_plane_row(const char* name, const char* summary,
                                void (*run)(const EndpointPlan&, Ports&)) {
  return {name, summary, run, {}, nullptr, is_control_plane};
}

void take_virtual_ip(const EndpointPlan& plan, Ports& ports) {
  auto api = admin_client(plan.api, ports.files, ports.http, ports.clock);
  if (shared_virtual_ip(api) == plan.host) return join_virtual_ip(api, ports);
  start_virtual_ip(plan.host, plan.shares_from, ports);
  share_virtual_ip(plan.host, plan.url, api, ports);
}

/// Only control planes whose certificate has the balancer's name are in the cluster's list.
void take_api_balancer(const EndpointPlan& plan, Ports& ports) {
  auto api = own_client(ports);
  auto servers = shared_api_servers(api);
  if (plan.node.control_plane) servers.emplace_back(url_endpoint(plan.node.local_url));
  start_api_balancer(servers, ports.files, ports.system);
  join_api_balancer(api, ports);
}

void point_kube_proxy(const EndpointPlan& plan, Ports& ports) {
  auto api = admin_client(plan.api, ports.files, ports.http, ports.clock);
  const auto lacking = plan.balanced ? nodes_without_api_balancer(api) : NodesWithoutBalancer();
  if (!lacking.running.empty())
    return tell(ports.tell,
                {Event::Kind::notice, "kube-proxy",
                 "it keeps the old endpoint until every node has its balancer: run the same command on " +
                     join(lacking.running, ", ") + ", then once more on a control plane"});
  name_in_kube_proxy(plan, api);
  for (const auto& name : lacking.down)
    tell(ports.tell, {Event::Kind::warning, name,
                      "it is down and has no API balancer, so Services will not work on it until it gets one: "
                      "when it is back, run `kcluster apply`, or there `kcluster reconfigure endpoint --api-balancer`"});
}

constexpr Row kEndpoint[] = {
    control_plane_row("certificate", "add the name to the API server's certificate",
                      [](auto& p, auto& w) { name_in_certificate(p, w.files, w.clock.now()); }),
    control_plane_row("wait", "wait until the API server serves it",
                      [](auto& p, auto& w) { await_name(p, w.files, w.http, w.clock); }),
    {.name = "virtual-ip",
     .summary = "start keepalived with the virtual IP",
     .run = take_virtual_ip,
     .wanted = [](auto& p) { return !p.shares_from.empty(); }},
    {.name = "api-balancer",
     .summary = "start haproxy as this node's API balancer",
     .run = take_api_balancer,
     .wanted = [](auto& p) { return p.balanced; }},
    {"reach", "check that the endpoint leads to this cluster",
     [](auto& p, auto& w) { reach_endpoint(p, w.files, w.http); }},
    control_plane_row("kubeadm-config", "store the endpoint in the cluster's configuration",
                      in_cluster<name_in_configuration>),
    control_plane_row("cluster-info", "publish it for joining nodes",
                      in_cluster<name_in_cluster_info>),
    control_plane_row("kube-proxy", "configure kube-proxy to use it",
                      point_kube_proxy),
    {"kubeconfigs", "write it to this node's kubeconfigs",
     [](auto& p, auto& w) { name_in_kubeconfigs(p, w.files, w.system); }},
    {.name = "remove-api-balancer",
     .summary = "remove this node's API balancer",
     .run =
         [](auto&, auto& w) {
           auto api = own_client(w);
           retire_api_balancer(api, w);
         },
     .wanted = [](auto& p) { return p.leaves_balancer; }},
};

}  // namespace

std::span<const Phase<EndpointPlan>> endpoint_table() { return kEndpoint; }

}  // namespace kcluster
