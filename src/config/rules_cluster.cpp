#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "base/program.h"
#include "base/text.h"
#include "config/duration.h"
#include "config/rules.h"
#include "config/syntax.h"
#include "kubernetes/traits.h"
#include "kubernetes/versions.h"

namespace kcluster::rules {
namespace {

constexpr std::array<std::string_view, 5> kAlgorithms{"RSA-2048", "RSA-3072", "RSA-4096",
                                                      "ECDSA-P256", "ECDSA-P384"};
constexpr std::array<std::string_view, 3> kMlDsa{"ML-DSA-44", "ML-DSA-65", "ML-DSA-87"};
constexpr std::array<std::string_view, 8> kPathTypes{
    "",       "DirectoryOrCreate", "Directory",  "FileOrCreate", "File",
    "Socket", "CharDevice",        "BlockDevice"};

template <std::size_t N>
bool among(const std::array<std::string_view, N>& known, std::string_view value) {
  return std::find(known.begin(), known.end(), value) != known.end();
}

template <class List>
std::string guess(const List& known, std::string_view value) {
  const std::vector<std::string> words(known.begin(), known.end());
  const auto near = did_you_mean(value, words);
  return near ? fmt::format("did you mean {}?", *near)
              : fmt::format("use one of {}", fmt::join(known, ", "));
}

void version(const VersionSetting& given, Found& found) {
  if (given.empty() || (called_as_kubeadm() && given.text().starts_with("stable"))) return;
  const auto minors = known_minors();
  const auto range = fmt::format("v1.{} to v1.{}", minors.front().minor, minors.back().minor);
  const auto& parsed = given.value();
  if (!parsed)
    return found.error("kubernetesVersion", fmt::format("invalid version \"{}\"", given.text()),
                       exact_version_remedy(given));
  if (!find_minor(*parsed))
    found.error("kubernetesVersion", fmt::format("{} is not supported", parsed->text()),
                fmt::format("use a version from {}", range));
  else if (const auto release = release_in_package(*parsed))
    found.warning("kubernetesVersion", given.text() + " looks like the version of a package",
                  "unless your own images have that tag, use " + *release);
}

void volumes(const std::vector<HostPathMount>& list, const std::string& path, Found& found) {
  for (std::size_t i = 0; i < list.size(); ++i) {
    const auto at = indexed(path, i);
    if (!is_dns_label(list[i].name))
      found.error(at + ".name", fmt::format("invalid volume name \"{}\"", list[i].name),
                  "use at most 63 characters of a-z, 0-9 and '-'");
    absolute(list[i].host_path, at + ".hostPath", found);
    absolute(list[i].mount_path, at + ".mountPath", found);
    if (!among(kPathTypes, list[i].path_type))
      found.error(at + ".pathType", fmt::format("unknown type \"{}\"", list[i].path_type),
                  guess(kPathTypes, list[i].path_type));
  }
}

void component(const ControlPlaneComponent& component, const std::string& path, Found& found) {
  arguments(component.extra_args, path + ".extraArgs", found);
  volumes(component.extra_volumes, path + ".extraVolumes", found);
  environment(component.extra_envs, path + ".extraEnvs", found);
}

void components(const ClusterConfiguration& cluster, Found& found) {
  component(cluster.api_server, "apiServer", found);
  auto names = cluster.api_server.cert_sans;
  for (auto& name : names) name = lower(name);
  alternative_names(names, "apiServer.certSANs", found);
  component(cluster.controller_manager, "controllerManager", found);
  component(cluster.scheduler, "scheduler", found);
}

/// An old cluster may still store a gate from before the oldest supported version.
void unknown_gate(const std::string& name, const VersionSetting& version, Found& found) {
  const auto gates = known_gates(version);
  const auto path = "featureGates." + name, remedy = guess(gates, name);
  if (did_you_mean(name, std::vector<std::string>(gates.begin(), gates.end())))
    found.error(path, "unknown feature gate", remedy);
  else
    found.error_if_new(path, "unknown feature gate", remedy);
}

void gates(const ClusterConfiguration& cluster, Found& found) {
  const auto& version = cluster.kubernetes_version;
  for (const auto& [name, value] : cluster.feature_gates) {
    const auto path = "featureGates." + name;
    if (!knows_gate(version, name) && knows_gate({}, name))
      found.error_if_new(path, fmt::format("{} no longer has this feature gate", version.text()),
                         name == kEcdsaGate
                             ? "remove it; for ECDSA keys set encryptionAlgorithm: ECDSA-P256"
                             : "remove it");
    else if (!knows_gate(version, name))
      unknown_gate(name, version, found);
    else if (name == kRootlessGate && value)
      found.error_if_new(path, "kcluster does not support a rootless control plane",
                         "remove it; kubeadm is replacing it with the kubelet's user namespaces");
  }
}

void algorithm(const ClusterConfiguration& cluster, Found& found) {
  const auto& name = cluster.encryption_algorithm;
  const bool newer = among(kMlDsa, name);
  if (newer ? does(cluster.kubernetes_version, Trait::ml_dsa_keys) : among(kAlgorithms, name))
    return;
  found.error("encryptionAlgorithm",
              newer ? fmt::format("Kubernetes {} does not support {} keys",
                                  cluster.kubernetes_version.text(), name)
                    : fmt::format("unknown algorithm \"{}\"", name),
              fmt::format("use one of {}", fmt::join(kAlgorithms, ", ")));
}

/// kubeadm warns of long lives and of leaves that outlive their authority; none at all is a fault.
void lifetimes(const ClusterConfiguration& cluster, Found& found) {
  const struct {
    const char* path;
    Duration given, usual;
  } rows[] = {
      {"certificateValidityPeriod", cluster.certificate_validity, std::chrono::hours(8760)},
      {"caCertificateValidityPeriod", cluster.ca_certificate_validity, std::chrono::hours(87600)}};
  for (const auto& row : rows) {
    if (row.given <= Duration::zero())
      found.error(row.path, fmt::format("invalid lifetime {}", duration_text(row.given)),
                  fmt::format("use a duration such as {}", duration_text(row.usual)));
    else if (row.given > row.usual)
      found.warning(row.path, fmt::format("{} is longer than the recommended {}",
                                          duration_text(row.given), duration_text(row.usual)));
  }
  if (cluster.certificate_validity > cluster.ca_certificate_validity)
    found.warning("certificateValidityPeriod", "certificates would outlive their CA",
                  "set it to at most caCertificateValidityPeriod");
}

}  // namespace

std::string exact_version_remedy(const VersionSetting& given) {
  return fmt::format("use one such as {}; version labels are not looked up on the internet",
                     suggested_version(given.text()));
}

void cluster(const ClusterConfiguration& cluster, Found& found) {
  version(cluster.kubernetes_version, found);
  const auto& endpoint = cluster.control_plane_endpoint;
  if (!endpoint.empty() && !parse_host_port(endpoint))
    found.error("controlPlaneEndpoint", fmt::format("invalid endpoint \"{}\"", endpoint),
                "use HOST or HOST:PORT; HOST is an IP address or a lower-case DNS name");
  components(cluster, found);
  const auto& dns = cluster.dns.image_repository;
  if (!dns.empty()) repository(dns, "dns.imageRepository", found);
  repository(cluster.image_repository, "imageRepository", found);
  absolute(cluster.certificates_dir, "certificatesDir", found);
  gates(cluster, found);
  algorithm(cluster, found);
  lifetimes(cluster, found);
}

}  // namespace kcluster::rules
