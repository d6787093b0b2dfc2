#include "plan/versions/origin.h"

#include <algorithm>

#include "config/print.h"
#include "kubernetes/traits.h"
#include "plan/components.h"

namespace kcluster {
namespace {

/// kubeadm's own feature gates that the version no longer has; keys stay of the same kind.
void drop_ended_gates(ClusterConfiguration& cluster) {
  const auto ended = [&](std::string_view name) {
    return !knows_gate(cluster.kubernetes_version, name);
  };
  if (ended(kEcdsaGate)) cluster.encryption_algorithm = std::string(key_algorithm(cluster));
  std::erase_if(cluster.feature_gates, [&](const auto& gate) { return ended(gate.first); });
}

}  // namespace

Config upgraded_config(const UpgradeOrigin& seen, const std::string& version,
                       const UpgradeSettings& choices) {
  Config config;
  config.cluster = seen.cluster;
  config.cluster.kubernetes_version = version;
  drop_ended_gates(config.cluster);
  auto& init = config.init;
  init.node.name = seen.name;
  init.node.cri_socket = seen.cri_socket;
  init.node.image_pull_policy = choices.pull_policy;
  init.node.image_pull_serial = choices.pull_serial;
  init.node.ignore_preflight_errors = choices.ignored;
  init.local_api = {seen.advertise_address, seen.secure_port};
  init.patches_directory = choices.patches;
  config.kubelet_given = !seen.kubelet_generated;
  config.proxy_given = !seen.proxy_generated;
  if (config.kubelet_given) config.kubelet = seen.kubelet;
  if (config.proxy_given) config.proxy = seen.proxy;
  config.kubelet = complete_kubelet(config);
  config.proxy = complete_proxy(config);
  return config;
}

}  // namespace kcluster
