"""`kcluster reconfigure` against its bound, and `kcluster apply` against a script."""

import re
import shlex
import time
from contextlib import contextmanager
from statistics import median

from bench.upgrade import SERVER, Watched, stop_and_start
from kclab import Lab
from kclab.cluster import Cluster, configured
from kclab.settings import CONTROL, CONTROL_PLANES, KUBERNETES
from kclab.shell import wait
from live.changes import kcluster, sh
from live.clusters import booted
from live.ssh_site import APPLY, VIRTUAL_IP, Site

GRACE = 2  # seconds: what reconfigure gives the only API server


@contextmanager
def fresh_lab():
    lab = Lab("benchchange")
    lab.down()
    try:
        yield lab
    finally:
        lab.down()


def reconfigure(rounds):
    away, bounds = [], []
    with fresh_lab() as lab:
        node = booted(lab)
        Cluster(lab, node).init()
        for number in range(rounds):
            with Watched(node) as watched:
                time.sleep(1)
                kcluster(
                    node, "reconfigure", "apply", "-y", f"--set=apiServer.extraArgs.audit-log-maxage={number}"
                ).check()
                time.sleep(1)
            bounds.append(stop_and_start(node, SERVER, GRACE))
            away.append(bounds[-1].stop + watched.seen[SERVER]["away"])
    stop, start = median(each.stop for each in bounds), median(each.start for each in bounds)
    return f"reconfigure: {median(away):.1f} s without an API; bound {stop + start:.1f} s ({stop:.1f} + {start:.1f})"


def _typed(site):
    """The same cluster by one ssh command after the other."""

    def ssh(node, line):
        return sh(site.laptop, f"ssh -oStrictHostKeyChecking=accept-new ubuntu@{node.address} sudo {shlex.quote(line)}")

    first, *others = site.nodes
    shared = f"--virtual-ip {VIRTUAL_IP}" if "endpoint" in site.document else ""
    ssh(first, f"kcluster init --config /root/cluster.yaml --pod-network bridge {shared}")
    for node in others:
        ssh(node, ssh(first, "kcluster join-command" + " --control-plane" * (node.name in CONTROL_PLANES)))
    ready = ["wait", "--for=condition=Ready", "nodes", "--all"]
    wait("ready nodes", 120, lambda: site.cluster.kubectl(*ready).ok)


def _create(control_planes, way):
    with fresh_lab() as lab:
        site = Site(lab, (*CONTROL_PLANES[:control_planes], "cka-worker1", "cka-worker2"))
        if control_planes > 1:
            site.document["endpoint"] = {"virtualIP": VIRTUAL_IP}
            for node in site.nodes[:control_planes]:
                sh(node, "apt-get install -y --no-install-recommends keepalived")
        for node in site.nodes:
            site.cluster.equip(node)
        site.nodes[0].push(configured(site.nodes[0], KUBERNETES), "/root/cluster.yaml")
        began = time.monotonic()
        way(site)
        return time.monotonic() - began


def apply(rounds):
    lines = []
    for count, goal in ((1, 0.6), (3, 0.5)):
        pairs = [
            (_create(count, lambda site: site.run(*APPLY, "--skip-check").check()), _create(count, _typed))
            for _ in range(rounds)
        ]
        ours, typed = map(median, zip(*pairs, strict=True))
        lines.append(f"apply {count} + 2: {ours:.1f} s, typed {typed:.1f} s, ratio {ours / typed:.2f}, goal {goal}")
    return "\n".join(lines)


def _driver_usage(site):
    """CPU seconds and peak MB of the driver without its ssh processes, by its last sample."""
    watch = "while grep VmHWM /proc/$!/status && cut -d' ' -f14,15 /proc/$!/stat; do sleep 0.02; done; wait $!"
    samples = sh(site.laptop, f"kcluster {' '.join(APPLY)} --dry-run >/dev/null & {watch}")
    peak, user, system = map(int, re.findall(r"(\d+) kB\n(\d+) (\d+)", samples)[-1])
    return (user + system) / 100, peak / 1000


def driver(rounds):
    """One node answers as all machines."""
    lines = []
    with fresh_lab() as lab:
        site = Site(lab, [CONTROL])
        site.cluster.equip(site.nodes[0])
        for count in (1, 5, 20):
            for number in range(len(site.machines), count):
                address = f"192.168.1.{100 + number}"
                sh(site.nodes[0], f"ip address add {address}/24 dev eth0; echo {address} w{number} >>/etc/hosts")
                site.machines[number] = {"name": f"w{number}", "address": address, "role": "worker"}
            site.write()
            seconds, memory = map(median, zip(*(_driver_usage(site) for _ in range(rounds)), strict=True))
            lines.append(f"driver of {count}: {seconds:.2f} CPU s, {memory:.1f} MB")
    return "\n".join(lines)
