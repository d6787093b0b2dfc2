#pragma once
#include <optional>
#include <string>

#include "base/finding.h"
#include "kube/client.h"
#include "ports/read_ports.h"

/// The API server that kube-proxy's ConfigMap names. Without it, Services keep their old endpoints
/// and new ones do not work, while kube-proxy's pods look healthy.
namespace kcluster {

/// The URL in kube-proxy's kubeconfig; nullopt: the cluster has no kube-proxy.
std::optional<std::string> kube_proxy_server(const Client& api);

struct SeenProxyServer {
  std::string only_server;  ///< the control plane that it names, if the cluster has others too
  std::optional<Finding> fault;
};

/// `api` has responded at `asked`, whose CAs are used to try kube-proxy's server. An address on the
/// loopback is each node's own matter (status/api_balancer.h).
SeenProxyServer look_at_proxy_server(const Client& api, const Endpoint& asked,
                                     const ReadPorts& ports);

}  // namespace kcluster
