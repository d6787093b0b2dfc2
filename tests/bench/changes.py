"""`kcluster reconfigure` against its bound, and `kcluster apply` against a script."""

import os
import re
import shlex
import time
from contextlib import contextmanager
from statistics import median

from bench.measure import line
from bench.upgrade import SERVER, Watched, stop_and_start
from kclab import Lab
from kclab.balancer import ADDRESS as BALANCER
from kclab.cluster import Cluster, configured
from kclab.settings import CONTROL, CONTROL_PLANES, KUBERNETES
from live.changes import kcluster, sh
from live.clusters import booted
from live.ssh_site import APPLY, Site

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
    """The same cluster by kubeadm's commands, one after the other over ssh."""

    def ssh(node, command):
        return sh(
            site.laptop, f"ssh -oStrictHostKeyChecking=accept-new ubuntu@{node.address} sudo {shlex.quote(command)}"
        )

    first, *others = site.nodes
    said = ssh(first, "kubeadm init --config /root/cluster.yaml --upload-certs")
    token, pin, key = (
        re.search(rf"--{flag} \S+", said) for flag in ("token", "discovery-token-ca-cert-hash", "certificate-key")
    )
    join = f"kubeadm join {BALANCER} {token[0]} {pin[0]} --ignore-preflight-errors=SystemVerification"
    for node in others:
        ssh(node, join + f" --control-plane {key[0]}" * (node.name in CONTROL_PLANES))
    Cluster(site.lab, first, "kubeadm").connect()


def _applied(site):
    site.run(*APPLY, "--skip-check").check()


def _applied_without_defaults(site):
    """The cluster that the script makes."""
    site.document |= {"backup": {"enabled": False}, "encryptSecrets": False, "monitor": False}
    _applied(site)


def _create(control_planes, way):
    """Both have haproxy."""
    with fresh_lab() as lab:
        site = Site(lab, (*CONTROL_PLANES[:control_planes], "cka-worker1", "cka-worker2"))
        lab.balancer().up(site.nodes[:control_planes])
        site.settings = f"controlPlaneEndpoint: {BALANCER}"
        for node in site.nodes:
            site.cluster.equip(node)
        site.nodes[0].push(configured(site.nodes[0], KUBERNETES, endpoint=BALANCER), "/root/cluster.yaml")
        return time_until_ready(site.cluster, site.nodes, lambda: way(site))


def time_until_ready(cluster, nodes, work):
    """Seconds until every node is Ready and DNS answers, and the CPU seconds of each machine."""
    began, before = time.monotonic(), _cpu_seconds(nodes)
    work()
    cluster.wait_ready()
    return time.monotonic() - began, [now - then for now, then in zip(_cpu_seconds(nodes), before, strict=True)]


def _cpu_seconds(nodes):
    return [node.groups.cpu_seconds() for node in nodes]


def cpu_bounds(cpu):
    """All machines share this one's cores, so their CPU time together is a bound. On separate machines it would be
    that of the busiest."""
    return (
        f"bounds: {median(map(sum, cpu)) / os.cpu_count():.1f} s of CPU on each core here, "
        f"{median(map(max, cpu)):.1f} CPU seconds on the busiest machine"
    )


def apply(rounds):
    lines = []
    for count in (1, 3):
        ways = (_applied_without_defaults, _applied, _typed)
        plain, protected, typed = zip(*([_create(count, way) for way in ways] for _ in range(rounds)), strict=True)
        for title, runs in ((f"apply {count}+2", plain), ("defaults", protected)):
            ours, cpu = zip(*runs, strict=True)
            shown = line(title, "s", 0.7, {"kcluster": list(ours), "kubeadm": [each[0] for each in typed]})
            lines.append(f"{shown}  {cpu_bounds(cpu)}")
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
