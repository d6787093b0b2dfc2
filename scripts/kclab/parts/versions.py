"""Which versions the lab runs: the one table to change when it moves on."""

from __future__ import annotations

CURRENT = "v1.37.3"  # what clusters are made with
PREVIOUS = "v1.36.8"  # what upgrades start from
NEXT = "v1.38.0-rc.0"  # a pre-release, which `scripts/test --all` upgrades to
# Of the other supported minors only kubeadm is built, for `scripts/test --all` to compare with.
OTHERS = ("v1.34.12", "v1.35.12", NEXT)
# conda-forge has these, so that a first look needs no compiling: what an upgrade starts from, and the newer one.
PREBUILT = ("v1.34.0", "v1.34.3")
# kcluster's first release, and what its clusters start from in `scripts/test --all`.
FIRST_RELEASE = "02ef066"
SECOND_RELEASE = "e4eb6c9"
FIRST_CLUSTER = "v1.35.4"

ETCD = "3.6.16"  # with etcdctl and etcdutl
OTHER_ETCDS = ("3.5.35", "3.7.3")  # servers of the lines beside it, for snapshots from and to them
# what each one's etcd image holds
ETCD_OF = {NEXT: "3.7.3", CURRENT: "3.7.3", **dict.fromkeys((PREVIOUS, FIRST_CLUSTER, *PREBUILT), ETCD)}
CNI = "1.9.1"
COREDNS = "1.14.2"
METRICS_SERVER = "0.8.1"  # a real add-on, for `scripts/test --all`
LINUX = "7.2"  # of `scripts/lab machine`; Debian sid must have its source package

# The folder carries the release line, as this is what configuration formats depend on.
CONTAINERD_LINE = "2.2"
CONTAINERD = "2.2.9"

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
