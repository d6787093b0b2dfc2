#pragma once
#include <string>
#include <vector>

#include "plan/pods/static_pod.h"

namespace kcluster {

/// Which of the settings that were changed by hand on a node an upgrade keeps.
enum class KubeletEdits {
  all,
  unless_configured,  ///< those that the cluster's configuration leaves at their default
  none
};

/// A node's kubelet configuration before an upgrade, and what it is compared with.
struct KubeletOnNode {
  Json config;                      ///< null: it has none
  Json defaults = Json::object();   ///< what kubeadm writes if it is given no settings
  Json overrides = Json::object();  ///< the machine's own settings in a Machines file
  KubeletEdits kept = KubeletEdits::all;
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
