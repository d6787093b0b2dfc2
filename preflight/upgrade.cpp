#include "preflight/checks.h"

namespace kcluster {
namespace {

// kubeadm's names where it has the check. Its CreateJob is not among them: no check of ours changes
// anything, the components' own health is asked instead.
constexpr Check kUpgrade[] = {
    {"IsPrivilegedUser", "run as root", check_user},
    {"SystemVerification", "kernel and cgroups meet the kubelet's requirements", check_system},
    {"ContainerRuntimeVersion", "the runtime reports its cgroup driver", check_runtime_version},
    {"SandboxImage", "the runtime uses the sandbox image of the target version",
     check_sandbox_image},
    {"Clock", "the clock is correct and synchronized", check_clock},
    {"StaticPodManifest", "the control plane's manifests exist", check_manifests},
    {"StrayManifests", "no duplicate static pod manifests", check_manifest_copies},
    {"HostRenamed", "the host name matches the registered node name", check_host_name_kept},
    {"AdmissionWebhooks", "no admission webhook fails requests", check_webhooks},
    {"ControlPlaneNodesReady", "every node is ready", check_nodes_ready},
    {"NodePressure", "no node is short of disk space, memory or PIDs", check_pressure},
    {"ComponentHealth", "every component is healthy", check_components},
    {"EtcdHealth", "all etcd members are healthy and voting", check_etcd_members},
    {"Findings", "nothing else is wrong, or about to stop", check_findings},
    {"VersionSkew", "the version skew allows the target", check_skew},
    {"RemovedFlags", "the target knows all flags and feature gates in use", check_removed_flags},
    {"DeprecatedAPIs", "no client uses APIs that the target removes", check_deprecated_apis},
    {"KubeProxyMode", "kube-proxy's mode is not about to be retired", check_proxy_mode},
    {"VolumeTypes", "the target can mount all types of volume in use", check_volume_types},
    {"CgroupV1", "the kubelet of --final-version accepts this machine's cgroups",
     check_kubelet_cgroups},
    {"PodNetworkVersion", "the pod network supports the target", check_pod_network_version},
    {"StoredVersions", "custom objects are stored in the current version", check_stored_versions},
    {"KubeletRestart", "the kubelet has its program and valid credentials", check_kubelet_restart},
    {"StaticPodReferences", "the target's kubelet accepts all static pods",
     check_static_pod_references},
    {"CertificateExpiry", "no certificate has expired", check_certificates},
    {"Disk", "disk space for an etcd snapshot and images", check_upgrade_room},
    {"DisruptionBudgets", "no PodDisruptionBudget blocks draining a node", check_budgets},
    {"CoreDNSMigration", "the Corefile was not changed by hand", check_corefile},
    {"ImagePull", "the target's images are on the node", check_images_at_hand},
    {"Unseen", "everything could be checked", check_unseen},
};

constexpr Check kUpgradeNode[] = {
    {"StrayManifests", "no duplicate static pod manifests", check_manifest_copies},
    {"HostRenamed", "the host name matches the registered node name", check_host_name_kept},
    {"AdmissionWebhooks", "no admission webhook fails requests", check_webhooks},
    {"KubeletRestart", "the kubelet has its program and valid credentials", check_kubelet_restart},
};

constexpr Check kFinalKubelet[] = {
    {"RemovedFlags", "the kubelet of --final-version knows all flags in use", check_kubelet_flags},
    {"CgroupV1", "the kubelet of --final-version accepts this machine's cgroups",
     check_kubelet_cgroups},
    {"StaticPodReferences", "the target's kubelet accepts all static pods",
     check_static_pod_references},
};

constexpr Check kNextKubelet[] = {
    {"RemovedFlags", "the target knows all of the kubelet's flags", check_kubelet_flags},
    {"StaticPodReferences", "the target's kubelet accepts all static pods",
     check_static_pod_references},
};

}  // namespace

std::span<const Check> final_kubelet_checks() { return kFinalKubelet; }
std::span<const Check> next_kubelet_checks() { return kNextKubelet; }
std::span<const Check> upgrade_node_checks() { return kUpgradeNode; }
std::span<const Check> upgrade_checks() { return kUpgrade; }

}  // namespace kcluster
