#include "diagnosis/causes.h"

namespace kcluster {
namespace {

using Where = CauseRow::Where;

// Roots first: what stops the kubelet, then what stops a container, then what follows from
// another's failure. Marks are parts of the messages of Kubernetes 1.34 to 1.36, etcd 3.6,
// containerd and runc.
const CauseRow kCauses[] = {
    {"swap",
     Where::kubelet,
     {"running with swap on is not supported"},
     "swap is on, and the kubelet refuses to run with it",
     "run swapoff -a and remove swap from /etc/fstab; or set failSwapOn: false in "
     "KubeletConfiguration",
     Hope::none},
    {"inotify",
     Where::anywhere,
     {"inotify_init: too many open files", "fsnotify watcher: too many open files",
      "inotify fd: too many open files", "failed complete: too many open files"},
     "the node has run out of inotify instances",
     "`echo 'fs.inotify.max_user_instances = 8192' > /etc/sysctl.d/99-inotify.conf && sysctl -p "
     "/etc/sysctl.d/99-inotify.conf`"},
    {"cgroup-driver",
     Where::anywhere,
     {"expected cgroupsPath to be of format", "misconfiguration: kubelet cgroup driver",
      "is different from docker cgroup driver", "cgroup driver mismatch"},
     "kubelet and container runtime use different cgroup drivers",
     "set SystemdCgroup = true for runc in /etc/containerd/config.toml (CRI-O: cgroup_manager = "
     "\"systemd\") and restart the runtime, or set cgroupDriver in KubeletConfiguration to the "
     "runtime's; then, or if they already agree, run `systemctl restart kubelet`",
     Hope::fading},
    {"cgroup-v1",
     Where::kubelet,
     {"kubelet is configured to not run on a host using cgroup v1"},
     "this machine uses cgroup v1, which the kubelet refuses since 1.35",
     "boot with cgroup v2 (systemd.unified_cgroup_hierarchy=1), or as a temporary workaround set "
     "failCgroupV1: false in KubeletConfiguration",
     Hope::none},
    {"cgroups-missing",
     Where::kubelet,
     {"failed to find cgroups of kubelet", "failed to find required cgroups",
      "required cgroups disabled"},
     "the kernel lacks cgroup controllers that the kubelet needs",
     "boot with cgroup v2 (systemd.unified_cgroup_hierarchy=1) and the controllers cpu, memory and "
     "pids"},
    {"kubelet-flag",
     Where::kubelet,
     {"failed to parse kubelet flag", "unknown flag: --", "unknown shorthand flag",
      "unknown command \""},
     "the kubelet does not know one of its flags",
     "correct it in /etc/default/kubelet, the unit's drop-ins or "
     "/var/lib/kubelet/kubeadm-flags.env (from nodeRegistration.kubeletExtraArgs), then `systemctl "
     "restart kubelet`",
     Hope::none},
    {"kubelet-configuration",
     Where::kubelet,
     {"failed to load kubelet config file", "failed to validate kubelet configuration",
      "invalid configuration:", "failed to construct kubelet dependencies"},
     "the kubelet rejects its configuration",
     "correct the setting that the log line names, in /var/lib/kubelet/config.yaml and in your "
     "KubeletConfiguration or patch, then `systemctl restart kubelet`",
     Hope::none},
    {"runtime-silent",
     Where::kubelet,
     {"validate CRI v1 runtime API", "validate CRI v1 image API",
      "unable to determine runtime API version",
      "failed to run Kubelet: validate service connection"},
     "the kubelet cannot talk to the container runtime",
     "systemctl status containerd (or crio), and check that nodeRegistration.criSocket is its "
     "socket and "
     "its CRI plugin is not disabled"},
    {"sandbox-image",
     Where::kubelet,
     {"failed to get sandbox image", "failed to pull sandbox image",
      "failed to pull image \\\"registry.k8s.io/pause",
      "creating pod sandbox with name*unable to pull image",
      "creating pod sandbox with name*initializing source docker://"},
     "the runtime cannot pull its sandbox (pause) image",
     "make the registry reachable from the node, import the image, or set the runtime's sandbox "
     "image to one "
     "it has (containerd: sandbox_image or sandbox in /etc/containerd/config.toml; CRI-O: "
     "pause_image in /etc/crio/crio.conf.d) and restart the runtime"},
    {"oci-runtime",
     Where::kubelet,
     {"unknown version specified"},
     "the program that starts containers (crun or runc) is too old for the container runtime",
     "see which one it is: `crun --version; runc --version`; install a newer one, or for CRI-O set "
     "default_runtime in /etc/crio/crio.conf.d to one that is new enough, and restart the runtime",
     Hope::fading},
    {"image-impossible",
     Where::kubelet,
     {"ErrImageNeverPull", "InvalidImageName"},
     "its image is missing and will not be pulled, or has no valid name",
     "import the image, or correct imageRepository, imageTag and patched pull policies",
     Hope::fading},
    {"image-missing",
     Where::kubelet,
     {"ErrImagePull", "ImagePullBackOff", "Failed to pull image", "manifest unknown"},
     "an image of the control plane is missing and cannot be pulled",
     "make the registry reachable from the node (proxy, DNS), correct imageRepository and "
     "kubernetesVersion, "
     "or "
     "import the image"},
    {"manifest-invalid",
     Where::kubelet,
     {"Could not process manifest file", "could not process manifest file"},
     "the kubelet rejects a static pod's manifest",
     "correct the extra arguments, volumes or patches of that component, and its manifest in "
     "/etc/kubernetes/manifests",
     Hope::fading},
    {"container-create",
     Where::kubelet,
     {"container create failed:", "failed to create containerd task"},
     "the container runtime cannot start a container",
     "correct what the log line names; for details: `journalctl -u crio -n 50` (or -u containerd)",
     Hope::some},
    {"no-space",
     Where::anywhere,
     {"no space left on device", "disk quota exceeded"},
     "a disk is full",
     "free space on the file systems of /var/lib/etcd, /var/lib/kubelet and the runtime"},
    {"unknown-flag",
     Where::containers,
     {"unknown flag: --", "flag provided but not defined: -", "unknown shorthand flag",
      "invalid argument \"", "invalid value \""},
     "the component rejects one of its flags or its value",
     "correct its extraArgs in the configuration, and the flag in its manifest in "
     "/etc/kubernetes/manifests",
     Hope::none},
    {"port-taken",
     Where::anywhere,
     {"bind: address already in use", "address already in use"},
     "another process listens on the port it needs",
     "find it with ss -ltnp and stop it, or choose another port",
     Hope::fading},
    {"address-missing",
     Where::containers,
     {"cannot assign requested address"},
     "it is configured to listen on an address this node does not have",
     "set localAPIEndpoint.advertiseAddress to an address of this node (ip addr)",
     Hope::fading},
    {"etcd-removed",
     Where::containers,
     {"the member has been permanently removed from the cluster",
      "member has been removed from the cluster", "this member has been removed"},
     "this node's member was removed from the etcd cluster",
     "`kcluster reset` on this node, then join it again as a control plane",
     Hope::none},
    {"etcd-data",
     Where::containers,
     {"cluster ID mismatch", "has already been bootstrapped", "wal: crc mismatch",
      "walpb: crc mismatch", "snap: snapshot file doesn't exist", "freepages: failed",
      "failed to recover v3 backend", "invalid database", "failed to open database",
      "failed to find database snapshot", "failed to read WAL", "panic: *Page expected to be",
      "panic: *page*already freed", "invalid page type", "unexpected type/flags",
      "invalid freelist page", "unexpected fault address", "failed to unmarshal mvccpb.KeyValue",
      "panic: *freepages"},
     "etcd's data is from another cluster or damaged",
     "check that etcd.yaml names the right data directory; if it does, restore a backup (`kcluster "
     "etcd restore FILE`), unless other members still have the data (`kcluster etcd status`)",
     Hope::fading},
    {"encryption-key",
     Where::running,
     {"unable to transform key", "identity transformer tried to read encrypted data",
      "no matching key was found for the provided", "no matching prefix found"},
     "the API server cannot decrypt what is stored in etcd: it lacks the encryption key",
     "if its manifest has lost --encryption-provider-config, `kcluster encryption enable` gives it "
     "the existing keys again; otherwise add the key to its EncryptionConfiguration, from another "
     "control plane, a backup or /var/lib/kcluster/retired-keys",
     Hope::fading},
    {"certificate",
     Where::anywhere,
     {"x509: ", "tls: bad certificate", "tls: private key does not match", "remote error: tls",
      "certificate has expired", "unable to load client CA", "failed to find any PEM data",
      "unable to load server certificate"},
     "a certificate is invalid: expired, signed by a different CA, without a SAN, or with the "
     "wrong key",
     "inspect /etc/kubernetes/pki with openssl x509 -noout -text, check the clock, and run "
     "`kcluster certs check-expiration`",
     Hope::fading},
    {"dns-loop",
     Where::containers,
     {"plugin/loop: Loop ("},
     "DNS forwarding loop: the node's resolv.conf points to the cluster's DNS or to a resolver on "
     "localhost",
     "set resolvConf in KubeletConfiguration to the real one (systemd-resolved: "
     "/run/systemd/resolve/resolv.conf), then `kubectl -n kube-system rollout restart "
     "deployment/coredns`",
     Hope::none},
    {"permission",
     Where::containers,
     {"permission denied", "operation not permitted"},
     "it has no permission for a file it needs",
     "compare the file's owner and mode with a new cluster's; check for SELinux or AppArmor "
     "denials",
     Hope::fading},
    {"file-missing",
     Where::containers,
     {"no such file or directory"},
     "a configured file does not exist in its container",
     "copy the file to this node, mount it with extraVolumes, or correct the flag that names it",
     Hope::fading},
    {"etcd-unreachable",
     Where::containers,
     {"127.0.0.1:2379: connect: connection refused",
      ":2379: connect: ", "error creating storage factory",
      "grpc: addrConn.createTransport failed to connect", "Error while dialing"},
     "the API server cannot reach etcd",
     "check why etcd is not running (its container's log); for an external etcd check its "
     "endpoints, the firewall and the client certificate"},
    {"api-unreachable",
     Where::containers,
     {":6443: connect: connection refused", ":6443/api", "dial tcp"},
     "the API server does not respond to it",
     "check that kube-apiserver is running (its container's log); if it is, the machine may be "
     "overloaded: `uptime`"},
    {"webhook",
     Where::kubelet,
     {"failed calling webhook", "admission webhook \\\""},
     "an admission webhook fails the kubelet's requests to the API server",
     "restore the pods of the webhook's Service, or delete its configuration: `kubectl get "
     "validatingwebhookconfigurations,mutatingwebhookconfigurations` lists them, `kubectl delete` "
     "removes the failing one"},
};

}  // namespace

std::span<const CauseRow> known_causes() { return kCauses; }

}  // namespace kcluster
