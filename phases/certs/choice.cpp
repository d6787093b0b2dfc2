#include "phases/certs/choice.h"

#include "base/attempt.h"
#include "kube/kubeconfig.h"
#include "kube/pod_command.h"
#include "kubernetes/control_plane.h"
#include "node/reach.h"
#include "node/read_configuration.h"
#include "observe/etcd.h"
#include "observe/stored_configuration.h"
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
                      "using kubeadm's defaults (--config sets others), because the cluster's "
                      "configuration is not available: " +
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

ClusterConfiguration cluster_of(const CertsChoice& choice, const Ports& ports) {
  if (choice.config) {
    InitFlags flags;
    flags.config = choice.config;
    return read_wishes(flags, ports).cluster;
  }
  return kept_by_cluster(choice.kubeconfig, ports).value_or(by_manifests(ports.files));
}

}  // namespace

RenewalPlan renewal_plan(const CertsChoice& choice, Runner& runner) {
  auto cluster = cluster_of(choice, runner.observed());
  if (!choice.cert_dir.empty()) cluster.certificates_dir = absolute(choice.cert_dir);
  return plan_renewal(cluster);
}

}  // namespace kcluster
