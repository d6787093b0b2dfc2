#include "cli/virtual_ip.h"

#include <fmt/format.h>
#include <CLI/App.hpp>

#include "base/attempt.h"
#include "cli/node.h"
#include "kube/client.h"
#include "machines/facts.h"
#include "manifest/static_pod.h"
#include "observe/membership.h"
#include "phases/network/virtual_ip.h"
#include "phases/reconfigure/table.h"
#include "plan/pods/static_pod.h"

namespace kcluster {
namespace {

constexpr Seconds kAnswer{2};

bool is_ready(const Endpoint& server, const Ports& ports) {
  const auto answer = attempt([&] { return ports.http(server)->get("/readyz"); });
  return answer && answer->ok();
}

void check_ready(const Globals& globals) {
  Node node(globals, Node::Effects::real);
  auto server = own_endpoint(node.ports().files);
  server.timeout = kAnswer;
  if (!is_ready(server, node.ports()))
    throw Error("this node's API server is not ready", "kcluster doctor");
}

/// A node that was removed has lost its own API server, and learns it from another.
void sync(const Globals& globals) {
  Node node(globals, Node::Effects::real);
  auto& ports = node.ports();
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

}  // namespace

void add_virtual_ip(CLI::App& command, Session& session) {
  command.require_subcommand(1);
  runs(*command.add_subcommand("check",
                               "exit 1 unless this node's API server is ready; keepalived runs it"),
       session, [&session] { check_ready(session.globals); });
  runs(*command.add_subcommand("sync", "update keepalived's peers; a timer runs it"), session,
       [&session] { sync(session.globals); });
}

void require_virtual_ip(const std::string& address, const std::string& own, const Ports& observed) {
  if (address.empty()) return;
  check_virtual_ip(address, own, observed);
  require_keepalived(observed.files);
}

void report_virtual_ip(const Ports& ports, std::vector<Result>& results) {
  const auto found = attempt([&] { return read_virtual_ip(ports.files); });  // only root may
  if (!found || !*found) return;
  const auto& ip = **found;
  const bool held = has_address(ip.address, ports.system);
  results.push_back({"virtualIP",
                     {{"address", ip.address}, {"held", held}},
                     fmt::format("virtual IP {}: this node {} it\n", ip.address,
                                 held ? "holds" : "does not hold")});
}

}  // namespace kcluster
