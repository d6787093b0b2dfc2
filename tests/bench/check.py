"""`kcluster check` on real nodes, and the driver of `-f` against many simulated machines."""

import json
import os
import subprocess
import tempfile
import time
from contextlib import suppress
from pathlib import Path
from statistics import median

from bench.changes import fresh_lab
from kclab.settings import CONTROL, KCLUSTER, KUBERNETES
from live.changes import kcluster
from live.ssh_site import FILE, Site

# An ssh whose machine logs in after 0.1 s and reports success for every request.
SIMULATED_SSH = """#!/bin/sh
case "$*" in *" -G "*) exit ;; esac
sleep 0.1; echo 'kcluster: connected'; echo 'kcluster: ready'
while read -r request; do
  [ -z "$request" ] || echo '{"result":{"exit":0,"out":"","err":"","error":"","remedy":""}}'
done
"""


def _seconds(node, *words):
    began = time.monotonic()
    kcluster(node, *words).check()
    return time.monotonic() - began


def check(rounds):
    lines = []
    with fresh_lab() as lab:
        site = Site(lab, [CONTROL])
        for workers in (("cka-worker1", "cka-worker2"), ("cka-control2", "cka-control3")):
            for name in workers:
                site.add(name)
                site.machines[name]["role"] = "worker"
            site.apply()
            pairs = [
                (_seconds(site.nodes[0], "check"), _seconds(site.laptop, "check", "-f", FILE)) for _ in range(rounds)
            ]
            here, everywhere = map(median, zip(*pairs, strict=True))
            lines.append(f"check of {len(site.machines)} nodes: {here:.1f} s from one, {everywhere:.1f} s with -f")
    return "\n".join(lines)


def _drive(directory):
    """Seconds, and the peaks of memory (MB) and descriptors, from a soft limit of 1024."""
    argv = ["prlimit", "--nofile=1024:", KCLUSTER, "exec", "-f", directory / "machines.yaml", "--", "true"]
    memory, descriptors, began = 0, 0, time.monotonic()
    with subprocess.Popen(argv, env={"PATH": f"{directory}:{os.environ['PATH']}"}, stdout=subprocess.DEVNULL) as driver:
        while driver.poll() is None:
            with suppress(OSError, IndexError):  # it has just ended
                descriptors = max(descriptors, len(os.listdir(f"/proc/{driver.pid}/fd")))
                memory = int(Path(f"/proc/{driver.pid}/status").read_text().split("VmHWM:")[1].split()[0]) / 1000
            time.sleep(0.02)
    assert driver.returncode == 0
    return time.monotonic() - began, memory, descriptors


def many_machines(rounds):
    lines = []
    with tempfile.TemporaryDirectory() as name:
        directory = Path(name)
        (directory / "ssh").write_text(SIMULATED_SSH)
        (directory / "ssh").chmod(0o755)
        for count in (100, 1000):
            machines = [
                {
                    "name": f"m{n}",
                    "address": f"10.0.{n // 250}.{n % 250 + 1}",
                    "role": "worker" if n else "control-plane",
                }
                for n in range(count)
            ]
            documents = (
                {"apiVersion": "kcluster.dev/v1alpha1", "kind": "Machines", "machines": machines},
                {
                    "apiVersion": "kubeadm.k8s.io/v1beta4",
                    "kind": "ClusterConfiguration",
                    "kubernetesVersion": KUBERNETES,
                },
            )
            (directory / "machines.yaml").write_text("\n---\n".join(map(json.dumps, documents)))
            seconds, memory, descriptors = map(median, zip(*(_drive(directory) for _ in range(rounds)), strict=True))
            lines.append(
                f"exec on {count} simulated machines: {seconds:.1f} s, {memory:.0f} MB, {descriptors:.0f} files"
            )
    return "\n".join(lines)
