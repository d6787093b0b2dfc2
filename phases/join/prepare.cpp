#include "phases/join/prepare.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "base/text.h"
#include "base/warnings.h"
#include "host/environment.h"
#include "kube/join_command.h"
#include "kube/kubeconfig.h"
#include "kubernetes/paths.h"
#include "manifest/static_pod.h"
#include "node/endpoint/api_balancer.h"
#include "node/reach.h"
#include "node/read_configuration.h"
#include "observe/cluster.h"
#include "observe/node.h"
#include "observe/surroundings.h"
#include "phases/init/together.h"
#include "phases/join/observe/discovery.h"
#include "phases/network/bridge.h"
#include "plan/images.h"
#include "plan/join/settle.h"

#include "manifest/patches.h"
#include "base/host_port.h"

namespace kcluster {
namespace {

LoadedJoin read_wishes(const JoinOptions& options, const Ports& ports) {
  LoadedJoin loaded;
  if (const auto& path = options.flags.config)
    loaded = load_join(read_configuration(*path, ports.files), *path);
  loaded = merge_join_flags(std::move(loaded), options.flags);
  auto& config = loaded.config;
  config.patches_directory = absolute(config.patches_directory);
  auto& file = config.discovery.file;
  if (file.find("://") == std::string::npos) file = absolute(file);
  return loaded;
}

/// A control plane advertises its address on the way to the cluster, unless the user names one.
void choose_advertise_address(JoinConfiguration& config, const Ports& observed) {
  if (!config.control_plane || !config.discovery.token) return;
  auto& address = config.control_plane->local_api.advertise_address;
  if (address.empty())
    address = address_towards(split_host_port(config.discovery.token->api_server_endpoint).host,
                              observed.files, observed.system);
}

/// The authority's key may be on its way still, so its absence here says nothing.
Surroundings surroundings(const JoinConfiguration& settled, const Seen& seen,
                          const SeenCluster& cluster, const Ports& observed) {
  const Config joined = joined_config(settled, cluster.configuration, cluster.kubelet);
  auto around = observe_surroundings(joined, observed.files, observed.system, environment());
  tell_warnings(observed.tell, parse_patches(around.patches).ignored);
  if (settled.control_plane && settled.control_plane->certificate_key)
    around.external_ca = lacks_ca_key(cluster.shared);
  const auto server = !cluster.bridge_peer.empty() ? cluster.bridge_peer
                      : cluster.balanced_servers.empty() ? url_host(cluster.server)
                                                         : split_host_port(cluster.balanced_servers.front()).host;
  around.node_ip =
      node_ip_for(settled.control_plane ? settled.control_plane->local_api.advertise_address
                                        : address_towards(server, observed.files, observed.system),
                  seen);
  return around;
}

/// A token of other groups may not read the cluster's list; the kubelet will.
void find_balanced_servers(const Client& api, const std::string& asked, const Ports& observed, SeenCluster& cluster) {
  const auto& endpoint = cluster.configuration.control_plane_endpoint;
  if (endpoint != api_balancer::endpoint) return;
  auto& servers = cluster.balanced_servers = shared_api_servers(api);
  if (servers.empty() && wants_api_balancer(endpoint, observed))
    for (const auto& address : observed.system.resolve(url_host(asked)))
      servers.push_back(host_port(address, url_port(asked)));
  if (!servers.empty()) cluster.server = api_balancer::url;  // also with a discovery file
}

BootstrapAccess access_of(const Kubeconfig& config) {
  return {config.server, config.authorities, config.certificate, config.key, config.token};
}

/// A worker, too, gets what its pods need, as there may be no registry.
void bring_bundle(PreparedJoin& prepared, const SeenCluster& cluster) {
  if (!prepared.bundle) return;
  const Config joined = joined_config(prepared.settled, cluster.configuration, cluster.kubelet);
  auto& plan = prepared.plan;
  if (plan.role == NodeRole::worker) plan.pull = plan_pull(joined, worker_images(joined));
  plan.pull.bundle = prepared.bundle;
}

/// A join line is easily pasted where it was printed. The preflight checks would then advise a
/// reset, which destroys the cluster.
void refuse_on_control_plane(const JoinConfiguration& wanted, const Files& files) {
  if (!files.look(manifest_path("kube-apiserver")) || !files.look(paths::kubelet_conf)) return;
  const bool may_continue = read_journal(files, Journaled::join) || awaits_join(files);
  const bool skips_checks = std::ranges::count(wanted.node.ignore_preflight_errors, "all") > 0 ||
                            std::ranges::count(wanted.skip_phases, "preflight") > 0;
  if (wanted.control_plane && (may_continue || skips_checks)) return;
  const auto own_pins = attempt([&] {
    return pins_of(files.read(wanted.ca_cert_path).value_or(""), wanted.ca_cert_path);
  });
  const auto& token = wanted.discovery.token;
  const bool can_compare = own_pins && token && !token->ca_cert_hashes.empty();
  const auto is_own = [&](const auto& pin) { return std::ranges::count(*own_pins, lower(pin)) > 0; };
  if (can_compare && std::ranges::none_of(token->ca_cert_hashes, is_own)) return;
  throw Error(can_compare ? "this node is a control plane of that very cluster; nothing was changed"
                          : "this node is a control plane already; nothing was changed",
              "run the command on the machine that is to join", Exit::preflight);
}

}  // namespace

Json wishes_of(const JoinConfiguration& settled) {
  Json wishes = node_wishes(settled.node, settled.patches_directory);
  wishes["caCertPath"] = settled.ca_cert_path;
  wishes["controlPlane"] = nullptr;
  if (settled.control_plane)
    wishes["controlPlane"] = {
        {"advertiseAddress", settled.control_plane->local_api.advertise_address},
        {"bindPort", settled.control_plane->local_api.bind_port}};
  return wishes;
}

PreparedJoin prepare_join(const JoinOptions& options, Scope scope, Ports& observed) {
  auto wanted = read_wishes(options, observed);
  tell_warnings(observed.tell, wanted.warnings);
  if (scope == Scope::whole) refuse_on_control_plane(wanted.config, observed.files);
  PreparedJoin prepared;
  prepared.bundle = options.bundle;
  prepared.seen =
      observe_node(observed.files, observed.system, observed.cri, wanted.config.node.cri_socket);
  choose_advertise_address(wanted.config, observed);
  prepared.settled = settle_join(std::move(wanted.config), prepared.seen);
  const auto journal = read_journal(observed.files, Journaled::join);
  // it may have been reset by kubeadm, which knows nothing of our journal
  const bool stands = observed.files.look(paths::kubelet_conf).has_value();
  if (journal && (!journal->finished || stands)) {
    if (scope == Scope::whole) require_same_wishes(*journal, wishes_of(prepared.settled));
    prepared.finished = journal->finished;
    prepared.beginning = Beginning::resumed;
  }
  if (prepared.settled.control_plane && awaits_join(observed.files))
    prepared.beginning = Beginning::resumed;
  prepared.plan = plan_join_beginning(prepared.settled, prepared.seen, prepared.beginning);
  return prepared;
}

void complete_join(PreparedJoin& prepared, Ports& observed) {
  const auto& settled = prepared.settled;
  const auto found = discover(settled, read_only(observed));
  const Patience patience{&observed.clock,
                          std::chrono::duration_cast<Millis>(settled.timeouts.kubernetes_api_call)};
  const Client api(observed.http(endpoint(found.bootstrap)), patience);
  auto cluster = observe_cluster(api, settled.node.name, observed.clock);
  if (settled.control_plane && settled.control_plane->certificate_key)
    cluster.shared = observe_shared_certificates(api);
  cluster.bridge = bridge_wanted(api);
  cluster.tunnels = cluster.bridge && shared_vxlan_port(api) != 0;
  if (cluster.bridge)
    cluster.bridge_peer = bridge_peer(Client(observed.http(endpoint(found.bootstrap))));
  cluster.clock_ahead = found.clock_ahead;
  cluster.server = found.server;
  cluster.authorities = found.bootstrap.authorities;
  find_balanced_servers(api, found.bootstrap.server, observed, cluster);
  // Without an endpoint, which may be a load balancer in another network, the server is a node.
  if (cluster.bridge && cluster.bridge_peer.empty() &&
      cluster.configuration.control_plane_endpoint.empty())
    cluster.bridge_peer = url_host(cluster.server);
  prepared.plan =
      plan_join(settled, prepared.seen, cluster, access_of(found.bootstrap),
                surroundings(settled, prepared.seen, cluster, observed), prepared.beginning);
  bring_bundle(prepared, cluster);
}

}  // namespace kcluster
