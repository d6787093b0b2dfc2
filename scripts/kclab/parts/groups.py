"""Which parts belong together. Their order is the order in which others can start working."""

from __future__ import annotations

from functools import partial
from typing import Iterable

from . import addons, conformance, images, kernel, kubernetes, others, released
from .part import Part, in_order
from .versions import (CURRENT, DOWNLOADED, ENDED, ETCDS_ON_PATH, FIRST_CLUSTER, FIRST_RELEASE, NEXT, OTHERS, PATH,
                       PREBUILT, PREVIOUS, RELEASES, STEPS_OF_ETCD_3_5)


def parts(name: str) -> list[Part]:
    """The parts of a group; what they need in turn is not listed."""
    return _GROUPS[name]()


def wanted(names: Iterable[str]) -> list[Part]:
    """The parts of those groups with all they need, in the order to build them in."""
    return in_order(part for name in names for part in parts(name))


def core() -> list[Part]:
    """A control plane node of the current version."""
    return [
        kubernetes.kubeadm(CURRENT),
        kubernetes.commands(CURRENT),
        others.etcd(),
        others.containerd(),
        others.cni(),
        others.coredns(),
        *images.of(CURRENT),
        images.web(),
    ]


def compare() -> list[Part]:
    """kubeadm of the versions that nodes run, to compare the files it writes with ours."""
    return [kubernetes.kubeadm(version) for version in (CURRENT, PREVIOUS)]


def minors() -> list[Part]:
    """kubeadm of the other supported minors."""
    return [kubernetes.kubeadm(version) for version in (*OTHERS, *ENDED)]


def path() -> list[Part]:
    """What an upgrade from the oldest minor to the current one starts from and passes through."""
    nodes = (part for version in (ENDED[0], *PATH) for part in images.of(version))
    return [*nodes, *images.etcds_on_path(), others.containerd()]


def inherited() -> list[Part]:
    """The shortest way across a minor version that compiles no Kubernetes."""
    return [*(part for version in (ENDED[-1], *PREBUILT) for part in images.of(version)), etcds_of_3_5()[-1]]


def etcds_of_3_5() -> list[Part]:
    """What kcluster takes on the way to etcd 3.6."""
    return [part for tag, part in zip(ETCDS_ON_PATH, images.etcds_on_path()) if tag in STEPS_OF_ETCD_3_5]


def prebuilt_path() -> list[Part]:
    """Three minor versions that compile no Kubernetes."""
    return [*(part for version in (*ENDED[2:], PREBUILT[1]) for part in images.of(version)), *etcds_of_3_5()]


def etcds() -> list[Part]:
    """Servers of the other lines of etcd: snapshots are restored from and to them."""
    return others.etcd_servers()


def upgrade() -> list[Part]:
    """All of the version that upgrades start from."""
    return [
        kubernetes.kubeadm(PREVIOUS),
        kubernetes.commands(PREVIOUS),
        *images.of(PREVIOUS),
        images.etcd_step(),
    ]


def first_release() -> list[Part]:
    """kcluster as first released, and nodes for it."""
    return [released.kcluster(FIRST_RELEASE), *images.of(FIRST_CLUSTER)]


def release(commit: str) -> list[Part]:
    return [released.kcluster(commit)]


def machine() -> list[Part]:
    """What `scripts/lab machine` needs beside core. No other test does, so it is not in "all"."""
    return [kernel.kernel()]


def everything() -> list[Part]:
    return [*core(), kubernetes.e2e_kubeadm(CURRENT), *compare(), *etcds(), *upgrade(), *minors()]


# A version stands for what nodes of that version are made of.
VERSIONS = (*DOWNLOADED, FIRST_CLUSTER, PREVIOUS, CURRENT, NEXT)
_GROUPS = {
    "core": core, "compare": compare, "etcds": etcds, "upgrade": upgrade, "all": everything,
    "minors": minors, "machine": machine, CURRENT: core, PREVIOUS: upgrade, FIRST_CLUSTER: first_release,
    **{version: partial(images.of, version) for version in (NEXT, *DOWNLOADED)}, "path": path,
    "inherited": inherited, "etcds-3.5": etcds_of_3_5, "prebuilt-path": prebuilt_path,
    **{commit: partial(release, commit) for commit in RELEASES},
    "network": lambda: [others.cni(), images.web()], "containerd": lambda: [others.containerd()],
    "metrics-server": lambda: [images.metrics_server()], "client": lambda: [images.client()],
    "firewall": lambda: [images.firewall()],
    "etcd-tools": lambda: [others.etcd()], "conformance": conformance.parts,
    "network-policies": conformance.policy_parts,
    "addons": addons.parts, "named-addons": addons.by_name,
    "e2e": lambda: [kubernetes.e2e_kubeadm(CURRENT)],
}
NAMES = tuple(_GROUPS)
