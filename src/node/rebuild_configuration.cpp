#include "node/rebuild_configuration.h"

#include <charconv>

#include "base/attempt.h"
#include "base/host_port.h"
#include "base/net.h"
#include "base/text.h"
#include "config/syntax.h"
#include "etcd/endpoint.h"
#include "kube/kubeconfig.h"
#include "kube/pod_command.h"
#include "kube/renamed_host.h"
#include "kubernetes/api_balancer.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/image_name.h"
#include "kubernetes/paths.h"
#include "manifest/static_pod.h"
#include "node/edit_files.h"
#include "node/etcd/identity.h"
#include "plan/pods/mounts.h"

namespace kcluster {
namespace {

constexpr const char* kServer = "kube-apiserver";
constexpr const char* kManager = "kube-controller-manager";

Json pod_of(const char* component, const Files& files) {
  return attempt([&] { return read_pod(files, component); }).value.value_or(Json());
}

std::optional<std::string> flag(const char* component, const char* name, const Files& files) {
  const auto command = pod_command(pod_of(component, files), component);
  return command ? flag_value(*command, name) : std::nullopt;
}

/// The controller manager repeats some of the API server's flags.
std::optional<std::string> shared_flag(const char* name, const Files& files) {
  const auto value = flag(kServer, name, files);
  return value ? value : flag(kManager, name, files);
}

std::optional<HostPort> server_in(const char* kubeconfig, const Files& files) {
  const auto url = attempt([&] { return read_kubeconfig(kubeconfig, files).server; });
  return url ? parse_host_port(url->substr(url->find("//") + 2)) : std::nullopt;
}

/// The controller manager's kubeconfig points at its own node.
void read_api_endpoint(const Files& files, ApiEndpoint& api) {
  const auto local = server_in(paths::controller_manager_conf, files).value_or(HostPort{});
  const auto address = flag(kServer, flag_names::advertise_address, files).value_or(local.host);
  if (parse_ip(address)) api.advertise_address = address;
  const auto port = flag(kServer, flag_names::secure_port, files).value_or(local.port);
  std::from_chars(port.data(), port.data() + port.size(), api.bind_port);
}

void read_networks(const Files& files, Networking& networks) {
  if (const auto range = shared_flag("service-cluster-ip-range", files))
    networks.service_subnet = *range;
  if (const auto range = flag(kManager, "cluster-cidr", files)) networks.pod_subnet = *range;
  constexpr std::string_view kIssuer = "https://kubernetes.default.svc.";
  const auto issuer = flag(kServer, "service-account-issuer", files).value_or("");
  if (issuer.starts_with(kIssuer)) networks.dns_domain = issuer.substr(kIssuer.size());
}

void read_etcd(const Files& files, ClusterConfiguration& cluster) {
  if (const auto manifest = files.read(manifest_path("etcd"))) {
    if (const auto data = etcd_data_folder(*manifest); !data.empty())
      cluster.local_etcd.data_dir = data;
    return;
  }
  // Only a stacked member has this; its manifest may be what is being recreated.
  if (files.look(Path(cluster.certificates_dir) / "etcd/server.crt")) return;
  const auto servers = split(flag(kServer, flag_names::etcd_servers, files).value_or(""), ',');
  if (servers.empty() || servers[0].empty() ||
      is_loopback_host(parse_etcd_endpoint(servers[0]).host))
    return;
  const auto file = [&](const char* name) { return flag(kServer, name, files).value_or(""); };
  cluster.external_etcd = {
      servers, {}, file("etcd-cafile"), file("etcd-certfile"), file("etcd-keyfile")};
}

}  // namespace

void read_node_settings(const Files& files, Config& config) {
  auto name = registered_name(files);
  if (!name) name = flag("etcd", "name", files);
  if (name) config.init.node.name = *name;
  read_api_endpoint(files, config.init.local_api);
  for (const char* component : {"kube-scheduler", kManager, kServer})  // the last one counts
    if (const auto tag = image_tag(pod_image(pod_of(component, files), component));
        Version::parse(tag))
      config.cluster.kubernetes_version = tag;
}

void read_cluster_settings(const Files& files, Config& config) {
  auto& cluster = config.cluster;
  read_networks(files, cluster.networking);
  if (const auto name = flag(kManager, "cluster-name", files)) cluster.cluster_name = *name;
  if (const auto ca = shared_flag(flag_names::client_ca_file, files);
      ca && ca->ends_with("/ca.crt"))
    cluster.certificates_dir = Path(*ca).parent_path().string();
  read_etcd(files, cluster);
  const auto server = server_in(paths::admin_conf, files);
  if (server && (!is_loopback_host(server->host) || server->text() == api_balancer::endpoint) &&
      server->host != config.init.local_api.advertise_address)
    cluster.control_plane_endpoint = server->text();
}

}  // namespace kcluster
