"""An upgrade of one control plane and two workers through three minor versions, with downloads from servers."""

import time
from collections.abc import Callable
from contextlib import ExitStack
from statistics import median

from bench.changes import fresh_lab
from kclab.parts.versions import ENDED, PREBUILT, STEPS_OF_ETCD_3_5
from kclab.settings import CACHE, CONTROL, WORKERS
from kclab.shell import wait
from live.changes import sh
from live.old_site import OldSite
from servers.repository import KUBERNETES

FIRST, *STEPS = (*ENDED[2:], PREBUILT[1])
IGNORED = "--ignore-preflight-errors=SystemVerification"


def by_kcluster(site: OldSite) -> None:
    site.aim_at(STEPS[-1])
    site.apply("--skip-check")


def by_kubeadm(site: OldSite) -> None:
    """As kubernetes.io describes it, without a pause; kubeadm itself is copied instead of installed."""

    def kubectl(*words: str) -> None:
        wait(f"kubectl {words[0]}", 120, lambda: site.cluster.kubectl(*words).ok, 1)

    for version in STEPS:
        source = f"deb [trusted=yes] https://{KUBERNETES.format(minor=version.rpartition('.')[0])}/ /"
        for node in site.nodes:
            node.push(CACHE / f"bin/kubernetes-{version}/kubeadm", "/root/kubeadm", "0755")
            words = ["apply", version, "--yes"] if node.name == CONTROL else ["node"]
            node.exec(["/root/kubeadm", "upgrade", *words, IGNORED], timeout=900).check()
            kubectl("drain", node.name, "--ignore-daemonsets")
            sh(node, f"echo '{source}' >/etc/apt/sources.list.d/kubernetes.list; apt-get update")
            sh(node, "apt-get install -y -o Dpkg::Options::=--force-confold kubelet kubectl")
            sh(node, "systemctl daemon-reload; systemctl restart kubelet")
            kubectl("uncordon", node.name)


def measure(work: Callable[[OldSite], None]) -> float:
    with fresh_lab() as lab, ExitStack() as stack:
        site = OldSite(stack.callback, lab, (CONTROL, *WORKERS), FIRST, path=STEPS, etcds=STEPS_OF_ETCD_3_5)
        site.internet.publish_packages(*STEPS)
        site.describe()
        began = time.monotonic()
        work(site)
        wait("the new kubelets", 120, lambda: site.versions() == {STEPS[-1]}, 0.5)
        return time.monotonic() - began


def three_minors(rounds: int) -> str:
    taken = []
    for _ in range(rounds):
        taken.append([measure(by_kcluster)])
        print(f"kcluster: {taken[-1][0]:.0f} s", flush=True)
        taken[-1].append(measure(by_kubeadm))
    ours, theirs = (median(each[tool] for each in taken) for tool in (0, 1))
    ratio = f"ratio {ours / theirs:.2f} (to reach: 0.2)"
    return f"{FIRST} to {STEPS[-1]}: kcluster {ours:.0f} s, kubeadm {theirs:.0f} s, {ratio}"
