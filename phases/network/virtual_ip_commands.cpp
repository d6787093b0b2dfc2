#include "phases/network/virtual_ip_commands.h"

#include "base/attempt.h"
#include "base/host_port.h"
#include "host/probe.h"
#include "kube/client.h"
#include "kubernetes/ports.h"
#include "manifest/static_pod.h"
#include "node/api.h"
#include "node/endpoint/api_forwarding.h"
#include "node/endpoint/virtual_ip.h"
#include "observe/membership.h"
#include "plan/pods/static_pod.h"
#include "status/replaced.h"

namespace kcluster {
namespace {

constexpr Seconds kAnswer{2};

bool is_ready(const Endpoint& server, const Ports& ports) {
  const auto answer = attempt([&] { return ports.http(server)->get("/readyz"); });
  return answer && answer->ok();
}

}  // namespace

void require_ready_api_server(Ports& ports) {
  auto server = own_endpoint(ports.files);
  server.timeout = kAnswer;
  // Without its manifest, which a restart sets aside, that endpoint may be the virtual IP.
  const bool own_is_ready =
      ports.files.look(manifest_path("kube-apiserver")) && is_ready(server, ports);
  const auto peer_is_ready = [&](const std::string& url) {
    server.url = url;
    return is_ready(server, ports);
  };
  if (!tend_forwarding(own_is_ready, peer_is_ready, ports.clock.now(), ports.files, ports.system) &&
      !own_is_ready)
    throw Error("this node's API server is not ready", "kcluster doctor");
}

// A node that cannot tell must not leave the cluster without its address.
void refuse_foreign_virtual_ip(const Ports& ports) {
  const auto fault = attempt([&] { return foreign_virtual_ip(read_only(ports)); });
  if (fault && *fault) throw Error((*fault)->what, (*fault)->remedy);
}

/// A node that was removed has lost its own API server, and learns it from another.
void sync_own_virtual_ip(Ports& ports) {
  if (!ports.files.look(manifest_path("kube-apiserver"))) return;  // set aside for a restart
  auto server = own_endpoint(ports.files);
  server.timeout = kAnswer;
  const auto port = observe_membership(ports.files).control_plane->local_api.bind_port;
  const auto known = read_virtual_ip(ports.files).value_or(VirtualIp());
  for (auto peer = known.peers.begin(); peer != known.peers.end() && !is_ready(server, ports);
       ++peer)
    server.url = "https://" + host_port(peer->first, port);
  Client api(ports.http(server));
  sync_virtual_ip(api, ports);
}

void check_virtual_ip(const std::string& address, const std::string& own, const Ports& observed) {
  virtual_ip_interface(address, own, observed.system);
  if (const auto shared = read_virtual_ip(observed.files); shared && shared->address == address)
    return;
  // Behind a firewall a machine still answers the ARP request that the connection causes.
  if (answers_tcp(address, ports::apiserver, Millis(500)) ||
      !observed.system.ask({"ip", "neighbour", "show", "to", address, "nud", "reachable"})
           .out.empty())
    throw Error("the virtual IP " + address + " is already in use",
                "choose a free address outside the DHCP range", Exit::preflight);
}

void require_virtual_ip(const std::string& address, const std::string& own, const Ports& observed) {
  if (address.empty()) return;
  check_virtual_ip(address, own, observed);
  require_keepalived(observed.files);
}

}  // namespace kcluster
