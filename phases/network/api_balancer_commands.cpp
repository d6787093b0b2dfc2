#include "phases/network/api_balancer_commands.h"

#include "base/attempt.h"
#include "kubernetes/paths.h"
#include "node/api.h"
#include "node/endpoint/api_balancer.h"

namespace kcluster {

void install_own_api_balancer(const std::vector<std::string>& servers, Ports& ports) {
  start_api_balancer(servers, ports.files, ports.system);
  install_api_balancer_timer(ports);
  ports.report.results.push_back(api_balancer_result(balanced_servers(ports.files)));
}

/// A control plane asks its own API server first: after a move, its balancer has the old address.
void sync_own_api_balancer(Ports& ports) {
  // Before `kubeadm join` there is no kubelet.conf yet.
  if (balanced_servers(ports.files).empty() || !ports.files.look(paths::kubelet_conf)) return;
  auto server = own_endpoint(ports.files);
  server.timeout = Seconds(5);
  const auto ready = attempt([&] { return ports.http(server)->get("/readyz").ok(); });
  if (ready.value != true) server.url = api_balancer::url;
  Client api(ports.http(server));
  sync_api_balancer(api, ports);
}

}  // namespace kcluster
