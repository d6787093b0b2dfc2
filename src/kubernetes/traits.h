#pragma once
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "kubernetes/versions.h"

namespace kcluster {

/// What some versions of kubeadm or the kubelet do and others do not. The versions are in one
/// table, traits.cpp; nothing else asks for a version to decide what a cluster gets.
enum class Trait {
  pause_image_flag,         ///< the kubelet gets --pod-infra-container-image
  etcd_http_endpoints,      ///< external etcd has httpEndpoints, by default its endpoints
  flexvolume_folder,        ///< the controller manager gets the folder of FlexVolume plugins
  etcd_experimental_flags,  ///< an etcd tagged below 3.6 gets its older flags' names
  kubelet_client_is_admin,  ///< apiserver-kubelet-client is of the group kubeadm:cluster-admins
  socket_annotated,  ///< without NodeLocalCRISocket the node is annotated with its runtime's socket
  proxy_mode_written,  ///< kube-proxy's default mode is written out
  ipvs_deprecated,
  ml_dsa_keys,
  needs_getent,
  cgroup_v1_refused,               ///< by the kubelet, unless failCgroupV1 is false
  driver_from_runtime_by_default,  ///< the kubelet asks the runtime for the cgroup driver
  driver_from_runtime_always,
  needs_containerd_2,
  reads_v1beta4,
  mounts_all_of_etc_pki,  ///< later only its folders of trusted roots
  etcd_has_readiness_probe,
  scheduler_has_readiness_probe,
  named_probe_ports,  ///< in the static pods and in CoreDNS
  dns_cache_skips_cluster_domain,
  text_log_options,    ///< in the configurations of the kubelet and kube-proxy
  crash_loop_backoff,  ///< in the kubelet's configuration
  static_pod_references_refused,  ///< the kubelet runs no static pod that names an API object
};

inline constexpr unsigned kKubeletLag = 3;  ///< minors that a kubelet may be behind its API server
inline constexpr const char* kOldestExternalEtcd = "3.5.24";

/// Whether the kubeadm of that Kubernetes version does it; text that is no version counts as
/// newest.
bool does(const VersionSetting& kubernetes_version, Trait trait);

/// A feature gate of kubeadm's own, as ClusterConfiguration's featureGates names it.
struct FeatureGate {
  std::string_view name;
  unsigned last = 0;    ///< the newest minor that knows it
  unsigned obeyed = 0;  ///< the newest minor in which it changes anything
  unsigned first = 0;   ///< the oldest minor that knows it
  std::optional<unsigned> default_since = {};  ///< the oldest minor in which it is on by default
};

/// The names that the kubeadm of that version accepts.
std::vector<std::string_view> known_gates(const VersionSetting& kubernetes_version);
bool knows_gate(const VersionSetting& kubernetes_version, std::string_view name);
/// What was given, as long as that minor obeys it (a locked gate too, as in kubeadm), else the
/// default.
bool gate_enabled(const std::map<std::string, bool>& given, std::string_view name,
                  const VersionSetting& kubernetes_version);

inline constexpr std::string_view kLocalSocketGate = "NodeLocalCRISocket";
inline constexpr std::string_view kLocalKubeletGate = "ControlPlaneKubeletLocalMode";
inline constexpr std::string_view kEcdsaGate = "PublicKeysECDSA";
inline constexpr std::string_view kRootlessGate = "RootlessControlPlane";

}  // namespace kcluster
