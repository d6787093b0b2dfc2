#pragma once
#include <string>
#include <vector>

#include "config/types.h"
#include "plan/bridge.h"
#include "plan/network_manifest.h"

/// What init writes into the cluster, decided from the settled configuration before anything runs.
namespace kcluster {

/// How the API server is reached and how long its calls are tried again.
struct ApiPlan {
  std::string admin_conf, super_admin_conf;  ///< paths of kubeconfigs
  std::string local_url;  ///< this node's own API server, "https://192.168.1.20:6443"
  Duration patience = std::chrono::minutes(1);
};

/// The documents of kubeadm-config and kubelet-config, as text.
struct UploadConfigPlan {
  std::string cluster_configuration;
  std::string kubelet_configuration;
  /// The user wrote no KubeletConfiguration: an upgrade may then make it anew, which the hash
  /// marks.
  bool kubelet_generated = true;
  bool keep_kubelet_configuration = false;  ///< one that the cluster has is not replaced
};

/// What a further control plane needs: key in kubeadm-certs, file on this node.
struct SharedFile {
  std::string key, path;
};
struct UploadCertsPlan {
  std::vector<SharedFile> files;
};

struct MarkControlPlanePlan {
  std::string node;
  std::vector<Taint> taints;
  std::string annotated_socket;              ///< of the runtime; empty: no such annotation
  Duration limit = std::chrono::minutes(1);  ///< for the kubelet to register the node
};

struct BootstrapTokenPlan {
  std::vector<BootstrapToken> tokens;  ///< as configured; empty: the caller adds one it has made
};

/// What "the control plane is up" means here.
struct WaitPlan {
  std::string advertise_address;  ///< of the API server unless its manifest says another
  unsigned bind_port = 6443;
  Duration kubelet_limit = std::chrono::minutes(4), components_limit = std::chrono::minutes(4);
};

struct FirewallPlan {
  std::optional<bool> chosen = {};  ///< as in PodNetworkChoice
  std::string service_subnet = {}, cri_socket = {};
  bool may_pull = false;           ///< its image
  bool is_pulled_earlier = false;  ///< by a phase that runs while the control plane starts
  bool is_dry_run = false;
};

struct PodNetworkPlan {
  using Kind = PodNetworkChoice::Kind;
  Kind kind = Kind::none;
  std::vector<NetworkManifest> manifests;
  /// For each thing waited for: kinds that an operator creates, a pod's address. 0: a dry run, in
  /// which nothing starts that could be waited for.
  Duration limit = std::chrono::minutes(4);
  std::string node, image;  ///< of the pod that shows that the network works
  std::string pod_subnet;   ///< of all pods
  unsigned vxlan_port = 0;  ///< as in PodNetworkChoice
  BridgePlan bridge;
  std::optional<bool> tunnel_offload = {};  ///< as in PodNetworkChoice
  const NetworkRelease* moves_to = nullptr;  ///< the release that the running network has to reach
  FirewallPlan firewall = {};
};

ApiPlan plan_api(const Config& settled);
UploadConfigPlan plan_upload_config(const Config& settled);
UploadCertsPlan plan_upload_certs(const Config& settled);
MarkControlPlanePlan plan_mark_control_plane(const Config& settled);
BootstrapTokenPlan plan_bootstrap_token(const Config& settled);
WaitPlan plan_wait_control_plane(const Config& settled);
/// Throws Error (exit usage) for the bridge without a pod range, or when the controller manager is
/// told to give none. `program`: path of kcluster itself.
PodNetworkPlan plan_pod_network(const Config& settled, const PodNetwork& wanted,
                                const std::string& program);

/// Throws Error (exit usage) unless nodes get the pod ranges that the built-in network needs.
void require_node_ranges(const ClusterConfiguration& cluster);

}  // namespace kcluster
