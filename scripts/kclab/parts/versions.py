"""Which versions the lab runs: the one table to change when it moves on."""

from __future__ import annotations

CURRENT = "v1.37.3"  # what clusters are made with
PREVIOUS = "v1.36.8"  # what upgrades start from
NEXT = "v1.38.0-rc.0"  # a pre-release, which one live test upgrades to
# Of the other supported minors only kubeadm is built, for the suite compare-all.
OTHERS = ("v1.34.12", "v1.35.12", NEXT)
# conda-forge has these, so that a first look needs no compiling: what an upgrade starts from, and the newer one.
PREBUILT = ("v1.34.0", "v1.34.3")
# Of the minors that kcluster only supports in clusters that exist; conda-forge has these, too.
ENDED = ("v1.29.4", "v1.30.3", "v1.31.4", "v1.32.3", "v1.33.4")
DOWNLOADED = (*ENDED, *PREBUILT)
# kcluster's releases, and what the first one's clusters start from; tests/released has what they stored.
FIRST_RELEASE = "02ef066"
SECOND_RELEASE = "e4eb6c9"
THIRD_RELEASE = "5c291d5"
FOURTH_RELEASE = "4ebcbc8"
FIFTH_RELEASE = "f1ddc3f"  # 0.3.0; e2c6396 stores the same formats
SIXTH_RELEASE = "70a4f7f"  # 0.4.0
RELEASES = (FIRST_RELEASE, SECOND_RELEASE, THIRD_RELEASE, FOURTH_RELEASE, FIFTH_RELEASE, SIXTH_RELEASE)
FIRST_CLUSTER = "v1.35.4"

ETCD = "3.6.16"  # with etcdctl and etcdutl
OTHER_ETCDS = ("3.5.35", "3.7.3")  # servers of the lines beside it, for snapshots from and to them
# The etcd that each version's kubeadm asks for. The build fails if an image's tag says otherwise.
ETCD_OF = {NEXT: "3.7.3", CURRENT: "3.7.0", PREVIOUS: "3.6.8", FIRST_CLUSTER: "3.6.6",
           PREBUILT[0]: "3.6.4", PREBUILT[1]: "3.6.5",
           **dict(zip(ENDED, ("3.5.12", "3.5.12", "3.5.15", "3.5.16", "3.5.21")))}
ETCD_STEP = "3.6.11"  # several members pass through it between PREVIOUS and CURRENT
# A release of each minor after the oldest, and the servers that kcluster takes on that way beside those of ETCD_OF.
PATH = (*ENDED[1:], PREBUILT[1], FIRST_CLUSTER, PREVIOUS, CURRENT)
# By their images' tags; the lab's sources lack 3.5.32, so a later patch release stands in for it.
ETCDS_ON_PATH = {"3.5.24": "3.5.24", "3.5.32": OTHER_ETCDS[0], ETCD_STEP: ETCD_STEP}
STEPS_OF_ETCD_3_5 = [tag for tag in ETCDS_ON_PATH if tag.startswith("3.5.")]
CNI = "1.9.1"
COREDNS = "1.14.2"
KUBE_ROUTER = "2.12.1"  # as in src/kubernetes/firewall.h
KUBE_ROUTER_GO = "go1.27.3"  # its go.mod asks for 1.27.0 or later
# The add-ons by name, and what examples/cka.yaml adds to them.
METRICS_SERVER = "0.8.1"
METALLB = "0.16.2"
LOCAL_PATH = "0.0.37"
BUSYBOX = "1.37.0"  # only the tag; the image holds Debian's
GATEWAY_API = "1.6.3"
TRAEFIK = "3.7.1"
LINUX = "7.2"  # of `scripts/lab machine`; Debian sid must have its source package

# The folder carries the release line, as this is what configuration formats depend on.
CONTAINERD_LINE = "2.4"
CONTAINERD = "2.4.3"

COMMANDS = (
    "kube-apiserver",
    "kube-controller-manager",
    "kube-scheduler",
    "kube-proxy",
    "kubelet",
    "kubectl",
)

CNI_PLUGINS = (
    "main/bridge",
    "main/ptp",
    "main/loopback",
    "ipam/host-local",
    "meta/portmap",
    "meta/firewall",
)
