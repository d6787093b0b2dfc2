#include <algorithm>
#include <future>

#include "base/json_in.h"
#include "base/timed_out.h"
#include "base/net.h"
#include "base/parallel.h"
#include "base/text.h"
#include "http/date.h"
#include "kube/kubeconfig.h"
#include "kubernetes/names.h"
#include "kubernetes/paths.h"
#include "kubernetes/ports.h"
#include "observe/blocked_kubelet.h"
#include "observe/examine_parts.h"
#include "plan/pods/static_pod.h"
#include "status/cluster_faults.h"
#include "status/core_objects.h"
#include "status/failing_checks.h"
#include "status/health_probes.h"
#include "status/kube_proxy.h"
#include "status/nodes.h"
#include "status/replaced.h"
#include "status/time_left.h"
#include "base/host_port.h"

namespace kcluster {
namespace {

using Role = Examination::Role;

constexpr int kUnauthorized = 401;
constexpr const char* kServer = "kube-apiserver";

/// Who asks: the administrator, else the kubelet.
std::optional<Kubeconfig> asker(const ReadPorts& ports, Unseen& unseen) {
  for (const auto* path : {paths::admin_conf, paths::kubelet_conf}) {
    if (!ports.files.look(path)) continue;
    auto config = attempt([&] { return read_kubeconfig(path, ports.files); });
    if (config) return config.value;
    unseen.push_back("the cluster by " + std::string(path) + ": " + config.why);
  }
  return std::nullopt;
}

/// The node's own API server before the one that all share.
std::vector<Endpoint> servers(const Kubeconfig& config, Role role, const ReadPorts& ports) {
  std::vector<Endpoint> all;
  const auto shared = endpoint(config);
  if (role == Role::control_plane)
    if (const auto own =
            attempt([&] { return component_probe(kServer, {}, shared, ports.files).endpoint; }))
      all.push_back(*own);
  if (all.empty() || all.front().url != shared.url) all.push_back(shared);
  return all;
}

void take_date(const Response& answer, const std::string& server, Time now, Examination::Api& api) {
  const auto theirs = date_of(answer);
  if (!theirs) return;
  const auto ahead = std::chrono::duration_cast<Seconds>(now - *theirs);
  if (api.ahead && std::chrono::abs(*api.ahead) >= std::chrono::abs(ahead)) return;
  api.ahead = ahead;
  api.ahead_of = server;
}

/// The first that answers, and whether it is ready.
std::optional<Endpoint> first_answer(const ReadPorts& ports, const std::vector<Endpoint>& all,
                                     ApiFindings& found) {
  for (const auto& each : all) {
    const TimeLeft time(ports.clock, ports.patience);
    const auto peer = http_within(time, each, ports.http);
    const auto answer = ask_again(
        time, [&] { return attempt_in_time([&] { return peer->get("/readyz?verbose"); }); },
        [](const auto& said) { return said.late || (said && failing_checks(said->body).empty()); });
    if (!answer) {
      if (answer.late)
        found.late.push_back({each.url, answer.why});
      else
        found.api.silence = answer.why;
      found.unseen.push_back("the cluster at " + each.url + ": " + answer.why);
      continue;
    }
    found.api.server = each.url;
    take_date(*answer, each.url, ports.clock.now(), found.api);
    if (answer->status == kUnauthorized) found.api.refusal = "401 Unauthorized";
    found.api.unready = failing_checks(answer->body);
    return each;
  }
  return std::nullopt;
}

/// Where the other control planes' API servers are, by kubeadm's port.
std::vector<std::string> other_servers(const Client& api, const std::string& own) {
  const auto nodes =
      api.get(std::string("/api/v1/nodes?labelSelector=") + names::control_plane_label);
  std::vector<std::string> urls;
  if (!nodes) return urls;
  for (const auto& node : list_in(*nodes, "/items")) {
    const auto* address = of_type(list_in(node, "/status/addresses"), "InternalIP");
    if (!address || string_in(node, "/metadata/name") == own) continue;
    if (const auto ip = parse_ip(string_in(*address, "/address")))
      urls.push_back("https://" + host_port(ip->text(), ports::apiserver));
  }
  return urls;
}

/// An API server on this machine has this machine's clock.
void compare_clocks(const ReadPorts& ports, const Endpoint& own,
                    const std::vector<std::string>& others, Examination::Api& api) {
  std::vector<std::future<std::optional<Response>>> asked;
  for (const auto& url : others)
    asked.push_back(std::async(std::launch::async, [&ports, &url, &own] {
      Endpoint peer;
      peer.url = url;
      peer.authorities = own.authorities;
      peer.timeout = ports.patience;
      return attempt([&] { return ports.http(peer)->get("/version"); }).value;
    }));
  for (std::size_t i = 0; i < asked.size(); ++i)
    if (const auto answer = asked[i].get()) take_date(*answer, others[i], ports.clock.now(), api);
}

struct NodeFaults {
  std::vector<Finding> shared_addresses;
  TriedKubelets kubelets;
  std::vector<Finding> shared_pod_addresses, returned_control_planes;
};

TriedKubelets examine_kubelets(const std::vector<NodeStatus>& nodes,
                               const std::shared_ptr<Http>& http, const ReadPorts& ports) {
  auto tried = try_kubelets(nodes, *http, {ports.clock, ports.patience});
  std::vector<std::optional<Finding>> blocked(tried.late.size());
  in_parallel(blocked.size(), blocked.size(), [&](std::size_t i) {
    const auto& node = *std::ranges::find(nodes, tried.late[i], &NodeStatus::name);
    const auto found = attempt([&] { return blocked_kubelet(node, nodes, Client(http), ports); });
    if (found) blocked[i] = *found;
  });
  for (const auto& each : blocked) {
    if (!each) continue;
    tried.faults.push_back(*each);
    std::erase(tried.late, each->place);
  }
  return tried;
}

/// What cannot be read is left out: the other requests say why.
NodeFaults find_node_faults(const std::shared_ptr<Http>& http, const ReadPorts& ports) {
  const auto list = attempt([&] { return Client(http).get("/api/v1/nodes").value_or(Json()); });
  const auto nodes = node_statuses(list.value.value_or(Json()));
  const auto in_thread = [](auto look) {
    return std::async(std::launch::async,
                      [look] { return attempt(look).value.value_or(std::vector<Finding>{}); });
  };
  auto pods = in_thread([&] { return shared_pod_addresses(Client(http)); });
  auto returned = in_thread([&] { return returned_control_planes(Client(http), ports); });
  return {shared_addresses(nodes), examine_kubelets(nodes, http, ports), pods.get(), returned.get()};
}

/// A refused administrator sees nothing, so super-admin.conf asks from then on, if it is here. With
/// the binding in place, it is the API server that does not apply it.
void check_permissions(const Kubeconfig& asker, const ReadPorts& ports, Endpoint& server,
                       Examination::Api& api) {
  attempt([&] {
    const Client administrator(ports.http(server));
    api.forbidden = forbidden_administrator(asker, administrator);
    if (!api.forbidden) return;
    const auto stronger = endpoint(read_kubeconfig(paths::super_admin_conf, ports.files));
    server.client_certificate = stronger.client_certificate;
    server.client_key = stronger.client_key;
    const auto http = ports.http(server);
    const std::string binding = names::cluster_admins;
    if (!Client(http).get("/apis/rbac.authorization.k8s.io/v1/clusterrolebindings/" + binding))
      return;
    api.forbidden.reset();
    // A server that has just started has not read the bindings yet.
    api.unready = failing_checks(http->get("/readyz?verbose").body);
    if (api.unready.empty() && forbidden_administrator(asker, administrator))
      api.refusal = "403 Forbidden, although the ClusterRoleBinding " + binding + " exists";
  });
}

void take_node_faults(const NodeFaults& faults, Millis patience, ApiFindings& found) {
  found.api.shared_addresses = faults.shared_addresses;
  found.api.shared_pod_addresses = faults.shared_pod_addresses;
  found.api.returned_control_planes = faults.returned_control_planes;
  found.api.unreachable_kubelets = faults.kubelets.faults;
  for (const auto& name : faults.kubelets.late)
    found.late.push_back({"the kubelet of " + name, not_answered_in(patience)});
}

}  // namespace

ApiFindings examine_api(const ReadPorts& ports, Role role, const std::string& node) {
  ApiFindings found;
  if (role == Role::none) return found;
  const auto config = asker(ports, found.unseen);
  if (!config) return found;
  const auto server = first_answer(ports, servers(*config, role, ports), found);
  if (!server || !found.api.refusal.empty()) return found;
  auto limited = *server;
  limited.timeout = ports.patience;
  check_permissions(*config, ports, limited, found.api);
  const auto http = ports.http(limited);
  Client api(http);
  auto workloads = std::async(std::launch::async, [&] {
    return examine_workloads(Client(http), role, node, ports.clock.now());
  });
  auto node_faults = std::async(std::launch::async, [&] {
    return role == Role::control_plane ? find_node_faults(http, ports) : NodeFaults{};
  });
  auto proxy = std::async(std::launch::async, [&] {
    return attempt([&] { return look_at_proxy_server(Client(http), *server, ports); });
  });
  ApiFindings network;
  auto network_seen = std::async(std::launch::async, [&] {
    examine_pod_network(http, role, node, ports, network);
  });
  if (role == Role::control_plane)
    if (const auto others = attempt([&] { return other_servers(api, node); }))
      compare_clocks(ports, *server, *others, found.api);
  examine_objects(api, logs_through(*http), role, node, ports.clock.now(), found);
  if (const auto seen = proxy.get()) found.api.proxy_server = seen->fault;
  network_seen.get();
  found.api.network_pods = network.api.network_pods;
  found.api.firewall = network.api.firewall;
  found.api.two_networks = network.api.two_networks;
  found.api.unenforced_policies = network.api.unenforced_policies;
  found.unseen.insert(found.unseen.end(), network.unseen.begin(), network.unseen.end());
  found.api.workloads = workloads.get();
  take_node_faults(node_faults.get(), ports.patience, found);
  return found;
}

}  // namespace kcluster
