#include "phases/reconfigure/next_steps.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/host_port.h"
#include "kube/kubeconfig.h"
#include "kubernetes/api_balancer.h"
#include "kubernetes/paths.h"
#include "node/api.h"
#include "observe/cluster_node.h"
#include "observe/endpoint_node.h"
#include "status/api_balancer.h"

namespace kcluster {
namespace {

void add_for_other_nodes(const std::string& command, const NodeChange& change, const Ports& ports,
                         Result& next) {
  for (const auto& other : node_names(own_client(ports))) {
    if (other == change.node) continue;
    next.value.push_back({{"node", other}, {"command", command}});
    next.words += fmt::format("on {}: {}\n", other, command);
  }
}

/// A balancer learns of a new address only through a server that it already knows.
void add_balancer_steps(const NodeChange& change, const Ports& ports, Result& next) {
  const auto command = fmt::format("kcluster api-balancer install {}",
                                   url_endpoint(observe_endpoint_node(ports.files).local_url));
  const auto is_another = [&](const std::string& server) {
    const auto host = url_host("https://" + server);
    return host != change.address_before && host != change.address_after;
  };
  if (std::ranges::any_of(balanced_servers(ports.files), is_another)) {
    next.words += fmt::format(
        "the other nodes learn the new address from the other control planes; on a node that "
        "reaches none of them: {}\n",
        command);
    return;
  }
  add_for_other_nodes(command, change, ports, next);
  if (!next.value.empty())
    next.words +=
        "until then those nodes cannot reach the cluster; with a Machines file, `kcluster apply` "
        "does this for you\n";
}

}  // namespace

Result steps_after_move(const NodeChange& change, const Ports& ports) {
  Result next{"next", Json::array(), change.node + " is healthy\n"};
  if (change.address_after.empty()) return next;
  const auto server = read_kubeconfig(paths::admin_conf, ports.files).server;
  if (server == api_balancer::url && !balanced_servers(ports.files).empty()) {
    add_balancer_steps(change, ports, next);
  } else if (replace_address(server, change.address_after, "") == server) {
    next.words += fmt::format("if a load balancer or DNS record points to {}, change it to {}\n",
                              change.address_before, change.address_after);
  } else {
    next.words +=
        fmt::format("replace your copies of {}, such as ~/.kube/config\n", paths::admin_conf);
    add_for_other_nodes(
        fmt::format("kcluster reconfigure address --endpoint {}", url_endpoint(server)), change,
        ports, next);
  }
  return next;
}

}  // namespace kcluster
