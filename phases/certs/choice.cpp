#include "phases/certs/choice.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/warnings.h"
#include "base/yaml.h"
#include "config/load.h"
#include "kube/kubeconfig.h"
#include "kube/pod_command.h"
#include "kubernetes/control_plane.h"
#include "node/reach.h"
#include "node/read_configuration.h"
#include "observe/etcd.h"
#include "observe/stored_configuration.h"
#include "plan/certs/certificates.h"
#include "status/certificates.h"
#include "status/health_probes.h"

namespace kcluster {
namespace {

constexpr Millis kAnswer{10000};  // one that is down refuses at once

std::optional<ClusterConfiguration> kept_by_cluster(const std::string& kubeconfig,
                                                    const Ports& ports) {
  const Path path = absolute(kubeconfig);
  if (!ports.files.look(path)) return std::nullopt;
  const auto kept = attempt([&] {
    auto peer = endpoint(read_kubeconfig(path, ports.files));
    peer.timeout = kAnswer;
    return stored_configuration(Client(ports.http(peer)));
  });
  if (!kept)
    tell(ports.tell, {Event::Kind::warning, "certs",
                      "using kubeadm's default lifetime (--config sets another), because the "
                      "cluster's configuration is not available: " +
                          kept.why});
  return kept.value;
}

/// As far as the manifests of this node tell it.
ClusterConfiguration by_manifests(const Files& files) {
  ClusterConfiguration cluster;
  const auto command = attempt([&] { return component_command("kube-apiserver", files); });
  if (!command) return cluster;
  cluster.certificates_dir = certificates_directory(files);
  if (!manifest_place(files, "etcd")) cluster.external_etcd.emplace();
  return cluster;
}

bool names_algorithm(const std::string& text, const std::string& path) {
  return std::ranges::any_of(read_yaml(text, path), [](const YamlDocument& each) {
    return each.root.contains("encryptionAlgorithm");
  });
}

}  // namespace

RenewalPlan renewal_plan(const CertsChoice& choice, Runner& runner) {
  const auto& ports = runner.observed();
  const auto plan_for = [&](ClusterConfiguration cluster) {
    if (!choice.cert_dir.empty()) cluster.certificates_dir = absolute(choice.cert_dir);
    return plan_renewal(cluster);
  };
  if (!choice.config)
    return plan_for(kept_by_cluster(choice.kubeconfig, ports).value_or(by_manifests(ports.files)));
  const auto text = read_configuration(*choice.config, ports.files);
  const auto loaded = load_init(text, *choice.config);
  tell_warnings(ports.tell, loaded.warnings);
  auto plan = plan_for(loaded.config.cluster);
  if (names_algorithm(text, *choice.config)) plan.algorithm = settled_algorithm(loaded.config);
  return plan;
}

}  // namespace kcluster
