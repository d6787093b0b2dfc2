#include <algorithm>
#include <array>

#include "preflight/checks.h"

namespace kcluster {
namespace {

// Before the cluster is looked for.
constexpr Check kJoin[] = {
    {"IsPrivilegedUser", "run as root", check_user},
    {"Disk", "enough free disk space", check_disk},
    {"Clock", "the clock is correct and synchronized", check_clock},
    {"KernelModules", "kernel modules and settings for pod networking", check_modules},
    {"FileContent", "IP forwarding is enabled", check_sysctls},
    {"FileExisting", "the programs that the kubelet needs are installed", check_programs},
    {"Hostname", "the node's name is valid and resolves", check_hostname},
    {"HTTPProxy", "the API server is reached without an HTTP proxy", check_proxy},
    {"Port", "the kubelet's port is free", check_ports},
    {"CRI", "the container runtime responds", check_runtime},
    {"ContainerRuntimeVersion", "the runtime reports its cgroup driver", check_runtime_version},
    {"KubeletVersion", "a kubelet is installed", check_kubelet_version},
    {"Service-kubelet", "the kubelet's systemd unit is installed and enabled", check_kubelet_unit},
    {"FileAvailable", "the node is not in a cluster yet", check_absent_files},
    {"StrayManifests", "no other file that the kubelet would run as a static pod",
     check_manifest_folder},
};

// Once the cluster has told its version and how its kubelets are configured.
constexpr Check kJoined[] = {
    {"ClockSkew", "the node's clock matches the cluster's", check_clock_skew},
    {"NodeName", "no running node has this name", check_node_name},
    {"SystemVerification", "kernel and cgroups meet the kubelet's requirements", check_system},
    {"Swap", "swap matches the kubelet's configuration", check_swap},
    {"CgroupDriver", "runtime and kubelet use the same cgroup driver", check_cgroup_driver},
    {"SandboxImage", "the runtime uses the sandbox image of this Kubernetes version",
     check_sandbox_image},
    {"AppArmor", "the processes of a container may signal each other", check_apparmor},
    {"NameServer", "the node has a name server that CoreDNS can use", check_name_server},
    {"ServiceRoute", "the node has a route to the Services", check_service_route},
    {"PreviousPodNetwork", "nothing of a previous pod network is in the way",
     check_previous_network},
    {"BridgeSegment", "the node is on the network segment of the bridge network",
     check_bridge_segment},
    {"KubeletVersion", "the kubelet's version fits the control plane's", check_kubelet_version},
};

// What a control plane needs beside.
constexpr Check kFurther[] = {
    {"NumCPU", "a control plane has 2 CPUs", check_cpus},
    {"Mem", "a control plane has 2 GB of memory", check_memory},
    {"Disk", "at least 32 GB of disk, enough of it free", check_disk},
    {"ControlPlaneEndpoint", "the cluster has a control-plane endpoint", check_stable_endpoint},
    {"SharedCertificates", "the shared control-plane certificates exist or will be downloaded",
     check_shared_files},
    {"AdvertiseAddress", "the advertise address belongs to this node", check_advertise_address},
    {"NetworkRanges", "pod and Service ranges do not overlap the host's network", check_ranges},
    {"HTTPProxy", "the API server is reached without an HTTP proxy", check_proxy},
    {"HTTPProxyCIDR", "pod and Service traffic bypasses the HTTP proxy", check_range_proxy},
    {"Port", "the control plane's and the kubelet's ports are free", check_ports},
    {"Firewalld", "no firewall blocks the ports", check_firewall},
    {"KubernetesVersion", "this kcluster supports the Kubernetes version",
     check_kubernetes_version},
    {"FileAvailable", "no static pod manifests of a previous cluster", check_absent_files},
    {"DirAvailable", "no etcd data of a previous cluster", check_etcd_data},
    {"ExternalEtcdVersion", "version of an external etcd", check_external_etcd},
};

constexpr Check kExternalEtcd[] = {
    {"ExternalEtcdVersion", "version of an external etcd", check_external_etcd},
};

template <std::size_t N, std::size_t M>
constexpr std::array<Check, N + M> together(const Check (&first)[N], const Check (&then)[M]) {
  std::array<Check, N + M> all{};
  std::copy(std::begin(then), std::end(then),
            std::copy(std::begin(first), std::end(first), all.begin()));
  return all;
}
constexpr auto kControlPlane = together(kJoined, kFurther);

}  // namespace

std::span<const Check> join_checks() { return kJoin; }
std::span<const Check> joined_checks(NodeRole role) {
  return role == NodeRole::worker ? std::span<const Check>(kJoined) : kControlPlane;
}

std::span<const Check> external_etcd_checks() { return kExternalEtcd; }

}  // namespace kcluster
