#pragma once
#include <optional>
#include <string>
#include <vector>

#include "kube/client.h"
#include "kubernetes/api_balancer.h"
#include "ports/ports.h"
#include "status/api_balancer.h"
#include "status/kube_proxy.h"

/// A haproxy of kcluster's own on each node, in front of all API servers. Each control plane enters
/// its address into the ConfigMap kube-system/kcluster-api-balancer, and each node keeps a copy on
/// its disk. The `kubernetes` Service would not do: it loses each server that stops, so a copy
/// could name only dead ones.
namespace kcluster {

/// Whether kcluster runs the balancer for this endpoint. Users may have their own on that port.
bool wants_api_balancer(const std::string& endpoint, const Ports& observed);
/// Throws Error (exit preflight) without haproxy, or if something else has the port.
void require_api_balancer(const Files& files, const System& system);

/// Starts haproxy for exactly these servers, "IP" or "IP:PORT", or reloads it. It needs no API.
void start_api_balancer(const std::vector<std::string>& servers, Files& files, System& system);
/// Takes part from now on: a control plane enters its address, and a timer runs
/// sync_api_balancer(). `api` is the administrator's on a control plane, else the kubelet's.
void join_api_balancer(Client& api, Ports& ports);
void install_api_balancer_timer(Ports& ports);
/// Follows the cluster's list, unless none of its servers responds, as after the restore of an
/// older backup. A control plane first corrects that list.
void sync_api_balancer(Client& api, Ports& ports);
void leave_api_balancer(Files& files, System& system);
/// For a node that stays in its cluster. While kube-proxy needs the balancer, it only warns.
void retire_api_balancer(Client& api, Ports& ports);

/// The cluster's list; empty if it has none, or these credentials may not read it.
std::vector<std::string> shared_api_servers(const Client& api);
struct NodesWithoutBalancer {
  std::vector<std::string> running, down;
};
NodesWithoutBalancer nodes_without_api_balancer(const Client& api);

/// `url`, unless that is the balancer's, which only nodes have: then an API server's, this node's
/// own if it has one.
std::string url_for_outsiders(const std::string& url, const Client& api, const Files& files);

}  // namespace kcluster
