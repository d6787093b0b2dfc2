#include "node/endpoint/api_balancer.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <set>

#include "base/attempt.h"
#include "base/error.h"
#include "base/host_port.h"
#include "base/json_in.h"
#include "base/text.h"
#include "config/syntax.h"
#include "kube/kubelet_access.h"
#include "kube/objects.h"
#include "kubernetes/names.h"
#include "kubernetes/paths.h"
#include "kubernetes/ports.h"
#include "kubernetes/readiness.h"
#include "manifest/static_pod.h"
#include "manifest/template.h"
#include "manifest/units.h"
#include "node/cluster_objects.h"
#include "node/timer_unit.h"
#include "observe/endpoint_node.h"

namespace kcluster {
namespace {

using Servers = std::vector<std::string>;

constexpr const char* kBalancer = "kcluster-api-balancer";
constexpr const char* kBalancerSync = "kcluster-api-balancer-sync";

Path haproxy_config_path() { return Path(paths::state) / "haproxy.cfg"; }

/// The text goes into haproxy's configuration, so nothing but an address may pass.
std::optional<HostPort> parse_server(const std::string& text) {
  auto server = parse_host_port(text);
  const auto ip = server ? parse_ip(server->host) : std::nullopt;
  if (!ip || ip->unspecified()) return std::nullopt;
  server->host = ip->text();
  if (server->port.empty()) server->port = std::to_string(ports::apiserver);
  return server->text() == api_balancer::endpoint ? std::nullopt : server;
}

/// A control plane prefers its own server. Other nodes spread over them by their names.
std::vector<HostPort> in_order_of_preference(const std::set<std::string>& sorted,
                                             const Facts& facts) {
  std::vector<HostPort> servers;
  for (const auto& each : sorted) servers.push_back(*parse_server(each));
  auto first = std::ranges::find_if(servers, [&](const HostPort& each) {
    return std::ranges::count(facts.addresses, each.host, &Facts::Address::ip) > 0;
  });
  if (first == servers.end())
    first = servers.begin() +
            static_cast<std::ptrdiff_t>(std::hash<std::string>()(facts.hostname) % servers.size());
  std::ranges::rotate(servers, first);
  return servers;
}

std::string haproxy_config(const std::set<std::string>& servers, const Facts& facts) {
  std::vector<std::string> lines, preferences;
  for (const auto& server : in_order_of_preference(servers, facts)) {
    const auto address = server.host + ":" + server.port;  // haproxy takes no brackets in a name
    lines.push_back(fmt::format("  server {0} {0}", address));
    preferences.push_back(fmt::format("  use-server {0} if {{ srv_is_up(ready/{0}) }}", address));
  }
  return fill_plain("haproxy.cfg", {{"endpoint", api_balancer::endpoint},
                                    {"servers", join(lines, "\n")},
                                    {"preferences", join(preferences, "\n")}});
}

bool runs_api_server(const Files& files) {
  return files.look(manifest_path("kube-apiserver")).has_value();
}

void share_server_list(Client& admin) {
  const auto* space = names::kube_system;
  admin.create_or_keep(config_map(space, kBalancer, {}));
  admin.create_or_update(role_to_get(space, kBalancer, "configmaps", kBalancer));
  admin.create_or_update(
      role_binding(space, kBalancer, {{"Group", names::nodes}, {"Group", names::bootstrappers}}));
}

/// Also takes out those that are no control planes any more. One that is only down stays.
void enter_own_server(const Files& files, Client& admin) {
  if (!admin.get(system_config_map(kBalancer))) share_server_list(admin);
  const auto own = kubelet_access(files).node;
  const bool is_member = admin.get("/api/v1/nodes/" + own).has_value();
  admin.change(system_config_map(kBalancer), [&](Json& map) {
    Json servers = Json::object();
    for (const auto& node :
         admin.list(std::string("/api/v1/nodes?labelSelector=") + names::control_plane_label))
      if (const auto name = string_in(node, "/metadata/name");
          value_in(map, "/data").contains(name))
        servers[name] = map["data"][name];
    if (is_member) servers[own] = url_endpoint(observe_endpoint_node(files).local_url);
    if (!servers.empty()) map["data"] = servers;
  });
}

}  // namespace

bool wants_api_balancer(const std::string& endpoint, const Ports& observed) {
  return endpoint == api_balancer::endpoint &&
         (observed.system.active(api_balancer::unit) ||
          observed.system.port_free(api_balancer::port, api_balancer::host));
}

void require_api_balancer(const Files& files, const System& system) {
  if (!files.look(api_balancer::haproxy))
    throw Error("the API balancer needs haproxy on every node", "apt-get install -y haproxy",
                Exit::preflight);
  if (!system.active(api_balancer::unit) &&
      !system.port_free(api_balancer::port, api_balancer::host))
    throw Error(fmt::format("the API balancer needs {}, which is in use", api_balancer::endpoint),
                fmt::format("stop what listens there: `ss -tlp 'sport = {}'`", api_balancer::port),
                Exit::preflight);
}

void start_api_balancer(const Servers& servers, Files& files, System& system) {
  std::set<std::string> sorted;
  for (const auto& text : servers) {
    const auto server = parse_server(text);
    if (!server)
      throw Error("\"" + text + "\" is not the address of an API server",
                  "use a control plane's IP address, with its port unless that is 6443",
                  Exit::usage);
    sorted.insert(server->text());
  }
  if (sorted.empty())
    throw Error("the API balancer needs at least one API server",
                "kcluster api-balancer install ADDRESS", Exit::usage);
  require_api_balancer(files, system);
  if (!files.look(paths::state)) files.make_dir(paths::state, 0700);
  const auto state = Json{{"servers", sorted}}.dump(2) + "\n";
  const bool changed =
      files.write(haproxy_config_path(), haproxy_config(sorted, system.facts()), {0600}) ||
      files.read(api_balancer_state_path()) != state;
  const auto unit = fill_plain("api-balancer.service", {{"haproxy", api_balancer::haproxy},
                                                        {"config", haproxy_config_path()}});
  if (keep_service_running(api_balancer::unit, unit, files, system) && changed) {
    if (const auto reload = system.run({"systemctl", "reload", api_balancer::unit});
        reload.exit != 0)
      throw Error("cannot reload haproxy: " + reload.err,
                  std::string("journalctl -u ") + api_balancer::unit);
  }
  files.write(api_balancer_state_path(), state, {0600});  // last: it shows that haproxy has them
}

void sync_api_balancer(Client& api, Ports& ports) {
  if (runs_api_server(ports.files)) enter_own_server(ports.files, api);
  const auto known = balanced_servers(ports.files), shared = shared_api_servers(api);
  const bool follows =
      shared == known ||
      any_server_responds(shared, kubelet_access(ports.files).endpoint.authorities, ports.http);
  start_api_balancer(follows ? shared : known, ports.files, ports.system);
}

void join_api_balancer(Client& api, Ports& ports) {
  if (runs_api_server(ports.files)) share_server_list(api);
  sync_api_balancer(api, ports);
  install_api_balancer_timer(ports);
  api.change("/api/v1/nodes/" + kubelet_access(ports.files).node, [](Json& node) {
    node["metadata"]["annotations"][api_balancer::annotation] = "true";
  });
}

void install_api_balancer_timer(Ports& ports) {
  install_timer({kBalancerSync,
                 api_balancer_sync_service({ports.system.facts().program, "api-balancer", "sync"}),
                 fill_plain("api-balancer-sync.timer", {}),
                 "run `kcluster api-balancer sync` after a control plane joins or leaves"},
                ports.files, ports.system, ports.tell);
}

void leave_api_balancer(Files& files, System& system) {
  remove_timer(kBalancerSync, files, system);
  remove_service(api_balancer::unit, files, system);
  for (const auto& path : {haproxy_config_path(), api_balancer_state_path()}) files.remove(path);
}

void retire_api_balancer(Client& api, Ports& ports) {
  if (kube_proxy_server(api) == api_balancer::url)
    return tell(ports.tell,
                {Event::Kind::warning, "API balancer",
                 "it stays because kube-proxy uses it; change the endpoint on a control "
                 "plane, then run this command again"});
  const auto node = kubelet_access(ports.files).node;
  replace_proxy_pod(node, api);  // its rollout may not have come here yet
  api.change("/api/v1/nodes/" + node, [](Json& live) {
    if (value_in(live, "/metadata/annotations").contains(api_balancer::annotation))
      live["metadata"]["annotations"].erase(api_balancer::annotation);
  });
  leave_api_balancer(ports.files, ports.system);
}

Servers shared_api_servers(const Client& api) {
  const auto map = api.get_if_allowed(system_config_map(kBalancer)).value_or(Json());
  std::set<std::string> servers;
  for (const auto& entry : value_in(map, "/data"))
    if (const auto server = parse_server(string_in(entry, ""))) servers.insert(server->text());
  return {servers.begin(), servers.end()};
}

NodesWithoutBalancer nodes_without_api_balancer(const Client& api) {
  NodesWithoutBalancer found;
  for (const auto& node : cluster_nodes(api))
    if (!value_in(node, "/metadata/annotations").contains(api_balancer::annotation))
      (readiness(node).unknown ? found.down : found.running)
          .push_back(string_in(node, "/metadata/name"));
  return found;
}

std::string url_for_outsiders(const std::string& url, const Client& api, const Files& files) {
  const auto servers = url == api_balancer::url ? shared_api_servers(api) : Servers();
  if (servers.empty()) return url;
  const auto own =
      attempt([&] { return observe_endpoint_node(files).local_url; }).value.value_or("");
  return std::ranges::count(servers, url_endpoint(own)) > 0 ? own : "https://" + servers.front();
}

}  // namespace kcluster
