#include "plan/settle.h"

#include <fmt/format.h>

#include "base/error.h"
#include "base/net.h"
#include "base/text.h"
#include "config/syntax.h"
#include "kubernetes/names.h"
#include "kubernetes/versions.h"
#include "plan/components.h"

namespace kcluster {
namespace {

[[noreturn]] void unknown(const std::string& what, const std::string& remedy) {
  throw Error(what, remedy, Exit::usage);
}

void settle_name(NodeRegistration& node, const Seen& seen) {
  node.name = lower(trim(node.name.empty() ? seen.hostname : node.name));
  if (!is_dns_subdomain(node.name))
    unknown(fmt::format("the host name \"{}\" is not a valid node name", node.name),
            "set nodeRegistration.name or --node-name to letters, digits, '-' and '.'");
}

std::string detected_socket(const Seen& seen) {
  if (seen.cri_sockets.empty())
    unknown(
        "no container runtime socket was found on this node",
        "install and start containerd, CRI-O or cri-dockerd, or set nodeRegistration.criSocket");
  if (seen.cri_sockets.size() > 1)
    unknown(fmt::format("several container runtimes were found: {}", join(seen.cri_sockets, ", ")),
            "choose one with nodeRegistration.criSocket or --cri-socket");
  return seen.cri_sockets.front();
}

void settle_endpoint(std::string& endpoint, unsigned bind_port) {
  if (endpoint.empty()) return;
  auto parts = parse_host_port(endpoint);
  if (!parts)
    unknown(fmt::format("invalid controlPlaneEndpoint \"{}\"", endpoint), "use HOST or HOST:PORT");
  if (parts->port.empty()) parts->port = std::to_string(bind_port);
  endpoint = parts->text();
}

/// "stable", "stable-1" and "stable-1.37" stand for the installed kubelet, if it is of that series.
std::string version_of_label(const std::string& label, const Seen& seen) {
  const auto kubelet = Version::parse(seen.kubelet_version.value_or(""));
  if (!kubelet || (label != "stable" && label != "stable-1" &&
                   label != fmt::format("stable-1.{}", kubelet->minor)))
    unknown(fmt::format("no installed kubelet matches the version label \"{}\"", label),
            "install one, or set an exact version; labels are not looked up on the internet");
  return kubelet->text();
}

void settle_components(Config& config) {
  config.kubelet = complete_kubelet(config);
  config.proxy = complete_proxy(config);
}

}  // namespace

void settle_version(ClusterConfiguration& cluster, const Seen& seen) {
  auto& given = cluster.kubernetes_version;
  if (given.text().starts_with("stable")) given = version_of_label(given.text(), seen);
  if (given.empty() && !seen.kubelet_version)
    unknown("neither a Kubernetes version nor an installed kubelet was found",
            "set kubernetesVersion or --kubernetes-version, or install the kubelet");
  const auto wanted = given.empty() ? VersionSetting(*seen.kubelet_version) : given;
  const auto& version = wanted.value();
  const auto minors = known_minors();
  if (!version || find_minor(*version) == nullptr)
    unknown(fmt::format("Kubernetes {} is not supported", wanted.text()),
            fmt::format("set kubernetesVersion to a version from v1.{} to v1.{}",
                        minors.front().minor, minors.back().minor));
  cluster.kubernetes_version = version->text();
}

void require_version_for_new_cluster(const VersionSetting& version) {
  if (const auto& parsed = version.value(); parsed && parsed->minor < kOldestMinorOfNewClusters)
    throw Error(
        fmt::format("Kubernetes {} is not supported for a new cluster", version.text()),
        fmt::format("set kubernetesVersion to a version from v1.{} to v1.{}; older ones are only "
                    "supported in clusters that exist",
                    kOldestMinorOfNewClusters, known_minors().back().minor),
        Exit::usage);
}

void settle_socket(NodeRegistration& node, const Seen& seen) {
  if (node.cri_socket.empty()) node.cri_socket = detected_socket(seen);
  if (node.cri_socket.front() == '/') node.cri_socket.insert(0, "unix://");
}

void settle_node(NodeRegistration& node, const Seen& seen) {
  settle_name(node, seen);
  settle_socket(node, seen);
  if (!node.taints) node.taints = {{names::control_plane_label, "", "NoSchedule"}};
}

/// A loopback address asks for an address that lies on the loopback interface; it is not told apart
/// here from the others, so the first that other nodes can reach is taken, as with none at all.
void settle_address(ApiEndpoint& api, const Seen& seen) {
  const auto given = parse_ip(api.advertise_address);
  const bool choose = !given || given->unspecified() || given->loopback();
  const auto& text = choose ? seen.default_address : api.advertise_address;
  const auto ip = parse_ip(text);
  if (!ip)
    unknown("this node has no default route, so the advertise address is unknown",
            "set localAPIEndpoint.advertiseAddress or --apiserver-advertise-address");
  if (!ip->global_unicast())
    unknown(fmt::format("{} cannot be reached by other nodes", text),
            "set localAPIEndpoint.advertiseAddress to an address that other nodes can reach");
  api.advertise_address = ip->text();
}

Config settle(Config wanted, const Seen& seen) {
  auto& init = wanted.init;
  auto& cluster = wanted.cluster;
  settle_node(init.node, seen);
  settle_address(init.local_api, seen);
  settle_version(cluster, seen);
  settle_endpoint(cluster.control_plane_endpoint, init.local_api.bind_port);
  for (auto& name : cluster.api_server.cert_sans) name = lower(name);
  settle_components(wanted);
  return wanted;
}

}  // namespace kcluster
