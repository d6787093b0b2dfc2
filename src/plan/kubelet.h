#pragma once
#include <string>
#include <vector>

#include "plan/pods/static_pod.h"

namespace kcluster {

/// Which of a node's settings an upgrade keeps where the cluster's configuration has others.
enum class KubeletEdits {
  all,
  unless_default,     ///< those that are not kubeadm's default
  unless_configured,  ///< those that the cluster's configuration leaves at their default
  none
};

/// A node's kubelet configuration before an upgrade, and what it is compared with.
struct KubeletOnNode {
  Json config;  ///< null: it has none
  /// What kubeadm writes if it is given no settings: for the target, and for the old version.
  Json defaults = Json::object(), old_defaults = Json::object();
  Json overrides = Json::object();  ///< the machine's own settings in a Machines file
  KubeletEdits kept = KubeletEdits::all;
  bool has_socket_flag = false;  ///< kubeadm-flags.env names the runtime's socket
};

/// What the kubelet of this node is told.
struct KubeletPlan {
  Json config = Json::object();  ///< KubeletConfiguration, settled; patches are not yet in it
  std::string cri_socket;
  bool socket_is_local = true;     ///< told by instance-config.yaml; else by a flag
  std::vector<std::string> flags;  ///< "--node-ip=10.0.0.1", for KUBELET_KUBEADM_ARGS
  std::string pki_folder = "/var/lib/kubelet/pki";  ///< where it keeps its rotated certificate
  std::vector<PatchFile> patches;
  unsigned minor = 0;  ///< of Kubernetes
  bool has_pause_flag = false;
  KubeletOnNode on_node = {};
};

/// Whether the kubelet itself taints its node (join); init does it through the API.
enum class Tainting { through_api, by_kubelet };

KubeletPlan plan_kubelet(const Config& settled, const Surroundings& around,
                         Tainting tainting = Tainting::through_api);

}  // namespace kcluster
