"""`kcluster reboot --update` against a script of drain, apt, reboot and uncordon."""

import shlex
import sys
import time

from bench.changes import fresh_lab
from bench.measure import line
from kclab import web
from kclab.settings import CONTROL, WORKERS
from kclab.shell import wait
from live.changes import sh
from live.lived_in import workload
from live.patch_day_test import BOOT_ID, UPDATE, publish
from live.protected_site import FROM_FILE, ProtectedSite

PACKAGES = 20
# The first needs no reboot, which the script cannot know. The second does.
UPDATES = {"update": "library", "update-boot": "lab-microcode"}


def _ssh(site, node, command):
    return site.laptop.exec(["ssh", f"ubuntu@{node.address}", "sudo", "sh", "-c", shlex.quote(command)])


def _reboot(site, node):
    """Returns once the node is Ready."""

    def is_back():
        boot = _ssh(site, node, f"cat {BOOT_ID}").out.strip()
        seen = site.cluster.kubectl("get", "node", node.name, "-o", "jsonpath={.status.nodeInfo.bootID}").out
        return boot not in ("", before) and seen == boot

    before = node.read(BOOT_ID).decode().strip()
    _ssh(site, node, "systemctl reboot")
    wait("its boot", 120, lambda: node.leader() and is_back(), 0.5)
    site.cluster.kubectl("wait", f"node/{node.name}", "--for=condition=Ready", "--timeout=120s").check()


def _by_script(site):
    for node in reversed(site.nodes):
        site.cluster.kubectl("drain", node.name, "--ignore-daemonsets").check()
        _ssh(site, node, "apt-get update && apt-get -y --with-new-pkgs upgrade").check()
        _reboot(site, node)
        site.cluster.kubectl("uncordon", node.name).check()


def bound(_rounds):
    """No update that reboots one machine at a time, and then sees a worker start a pod, can be faster."""
    with fresh_lab() as lab:
        site = ProtectedSite(lab, (CONTROL, *WORKERS[:2]))
        site.apply("--skip-check")
        web.bring(site.nodes[1])
        began = time.monotonic()
        for node in reversed(site.nodes):
            _reboot(site, node)
        booted = time.monotonic()
        web.apply(site.cluster, workload("web", replicas=1, pod={"nodeName": site.nodes[1].name}))
        site.cluster.kubectl("rollout", "status", "deployment/web", "--timeout=240s").check()
        waited = time.monotonic() - booted
    return f"update-bound: three reboots take {booted - began:.0f} s, and a worker starts a pod {waited:.0f} s later"


def good_update(rounds):
    ways = {"kcluster": lambda site: site.run(*UPDATE).check(), "kubeadm": _by_script}
    taken = {case: {way: [] for way in ways} for case in UPDATES}
    with fresh_lab() as lab:
        site = ProtectedSite(lab, (CONTROL, *WORKERS[:2]))
        site.apply("--skip-check")
        names = [f"tool{number}" for number in range(PACKAGES - 1)]
        for node in site.nodes:
            web.bring(node)
            publish(node, *(f"plain {name} 0" for name in (*names, *UPDATES.values())))
            sh(node, f"apt-get update; apt-get install -y {' '.join((*names, *UPDATES.values()))}")
        web.apply(site.cluster, workload("web", replicas=2))
        runs = [(case, way) for _ in range(rounds) for case in UPDATES for way in ways]
        for version, (case, way) in enumerate(runs, 1):
            for node in site.nodes:
                publish(node, *(f"plain {name} {version}" for name in (*names, UPDATES[case])))
            site.run("check", *FROM_FILE, "--timeout=3m").check()  # the kubelets have connected again
            began = time.monotonic()
            ways[way](site)
            taken[case][way].append(time.monotonic() - began)
            print(f"{case}, {way}: {taken[case][way][-1]:.0f} s", file=sys.stderr, flush=True)
            assert site.everywhere("/usr/share/tool0/version") == [f"{version}\n".encode()] * len(site.nodes)
    return "\n".join(line(case, "s", 0.5, taken[case]) for case in UPDATES)
