"""What a new cluster pays for its backups, its encryption, the hardened profile and the firewall."""

import re
import time
from collections import Counter
from contextlib import suppress
from pathlib import Path
from statistics import median

from bench.changes import fresh_lab, time_until_ready
from kclab.settings import CONTROL, WORKERS
from live.policies import bring_firewall
from live.ssh_site import APPLY, Site

KEYS = {
    "with": {"profile": "hardened"},
    "without": {"backup": {"enabled": False}, "encryptSecrets": False, "networkPolicies": False},
}
IDLE = 20  # seconds before the memory is read
PROGRAMS = ("kube-router", "kube-apiserver")


def _memory(node):
    """MB of anonymous memory by program. Their files are left out, because the lab's nodes share those pages."""
    found = Counter()
    for pid in node.groups.pids():
        with suppress(OSError):  # it has ended
            if status := re.search(r"(?s)Name:\s+(\S+).*RssAnon:\s+(\d+)", Path(f"/proc/{pid}/status").read_text()):
                found[status[1]] += int(status[2]) * 1024 / 1e6
    return found


def _create(keys):
    """The figures of one new cluster, by their names."""
    with fresh_lab() as lab:
        site = Site(lab, (CONTROL, WORKERS[0]))
        site.declines_firewall = False
        site.document |= keys
        bring_firewall(*site.nodes)
        for node in site.nodes:
            site.cluster.equip(node)
        seconds, cpu = time_until_ready(site.cluster, site.nodes, lambda: site.run(*APPLY, "--skip-check").check())
        time.sleep(IDLE)
        figures = {"apply, s": seconds}
        for node, used in zip(site.nodes, cpu, strict=True):
            memory = _memory(node)
            assert ("kube-router" in memory) == keys.get("networkPolicies", True), f"{node.name} runs {list(memory)}"
            figures |= {f"{node.name}, CPU s": used, f"{node.name}, MB": memory.total()}
            figures |= {f"{node.name}, {name}, MB": memory[name] for name in PROGRAMS}
        return figures


def cost(rounds):
    taken = [{way: _create(keys) for way, keys in KEYS.items()} for _ in range(rounds)]

    def cell(way, name):
        values = [each[way][name] for each in taken]
        return f"{way} {median(values):.1f} ({min(values):.1f} to {max(values):.1f})"

    names = [name for name, value in taken[0]["with"].items() if value]
    return "\n".join(f"defaults: {name}: {cell('with', name)}, {cell('without', name)}" for name in names)
