#include "preflight/checks.h"

namespace kcluster {
namespace {

// Rows marked "any node" are join's too, for workers as well; CheckPlan::role softens them there.
constexpr Check kInit[] = {
    {"IsPrivilegedUser", "run as root", check_user},  // any node
    {"NumCPU", "2 CPUs", check_cpus},
    {"Mem", "at least 2 GB of memory", check_memory},
    {"Disk", "at least 32 GB of disk, enough of it free", check_disk},  // any node
    {"Clock", "the clock is correct and synchronized", check_clock},    // any node
    {"SystemVerification", "kernel and cgroups meet the kubelet's requirements",
     check_system},                                                                      // any node
    {"KernelModules", "kernel modules and settings for pod networking", check_modules},  // any node
    {"FileContent", "IP forwarding is enabled", check_sysctls},                          // any node
    {"Swap", "swap matches the kubelet's configuration", check_swap},                    // any node
    {"FileExisting", "the programs that the kubelet needs are installed",
     check_programs},                                                       // any node
    {"Hostname", "the node's name is valid and resolves", check_hostname},  // any node
    {"AdvertiseAddress", "the advertise address belongs to this node", check_advertise_address},
    {"NetworkRanges", "pod and Service ranges do not overlap the host's network", check_ranges},
    {"NameServer", "the node has a name server that CoreDNS can use", check_name_server},
    {"ServiceRoute", "the node has a route to the Services", check_service_route},
    {"PreviousPodNetwork", "nothing of a previous pod network is in the way",
     check_previous_network},                                                       // any node
    {"HTTPProxy", "the API server is reached without an HTTP proxy", check_proxy},  // any node
    {"HTTPProxyCIDR", "pod and Service traffic bypasses the HTTP proxy", check_range_proxy},
    {"Port", "the control plane's and the kubelet's ports are free", check_ports},  // any node
    {"Firewalld", "no firewall blocks the ports", check_firewall},                  // any node
    {"CRI", "the container runtime responds", check_runtime},                       // any node
    {"ContainerRuntimeVersion", "the runtime reports its cgroup driver",
     check_runtime_version},  // any node
    {"CgroupDriver", "runtime and kubelet use the same cgroup driver",
     check_cgroup_driver},  // any node
    {"SandboxImage", "the runtime uses the sandbox image of this Kubernetes version",
     check_sandbox_image},  // any node
    {"AppArmor", "the processes of a container may signal each other", check_apparmor},
    {"KubernetesVersion", "this kcluster supports the Kubernetes version",
     check_kubernetes_version},
    {"KubeletVersion", "the kubelet's version fits the control plane's",
     check_kubelet_version},  // any node
    {"Service-kubelet", "the kubelet's systemd unit is installed and enabled",
     check_kubelet_unit},  // any node
    {"FileAvailable", "no static pod manifests of a previous cluster", check_absent_files},
    {"StrayManifests", "no other file that the kubelet would run as a static pod",
     check_manifest_folder},
    {"DirAvailable", "no etcd data of a previous cluster", check_etcd_data},
    {"ExternalCA", "everything signed by a CA without its key exists", check_authorities},
    {"ExternalEtcdClientCertificates", "client certificate files for an external etcd",
     check_etcd_client_files},
    {"ExternalEtcdVersion", "version of an external etcd", check_external_etcd},
};

}  // namespace

std::span<const Check> init_checks() { return kInit; }

}  // namespace kcluster
