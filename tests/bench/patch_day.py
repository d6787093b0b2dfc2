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


def _by_script(site):
    def ssh(node, command):
        return site.laptop.exec(["ssh", f"ubuntu@{node.address}", "sudo", "sh", "-c", shlex.quote(command)])

    def is_back(node, before):
        boot = ssh(node, f"cat {BOOT_ID}").out.strip()
        seen = site.cluster.kubectl("get", "node", node.name, "-o", "jsonpath={.status.nodeInfo.bootID}").out
        return boot not in ("", before) and seen == boot

    for node in reversed(site.nodes):
        before = node.read(BOOT_ID).decode().strip()
        site.cluster.kubectl("drain", node.name, "--ignore-daemonsets").check()
        ssh(node, "apt-get update && apt-get -y --with-new-pkgs upgrade").check()
        ssh(node, "systemctl reboot")
        wait("its boot", 120, lambda node=node, before=before: node.leader() and is_back(node, before), 0.5)
        site.cluster.kubectl("wait", f"node/{node.name}", "--for=condition=Ready", "--timeout=120s").check()
        site.cluster.kubectl("uncordon", node.name).check()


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
