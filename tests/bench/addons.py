"""The plan of an add-on that has not changed, against `kubectl diff --server-side`."""

import json
import time
from statistics import median

from bench.changes import fresh_lab
from kclab.settings import CACHE, CONTROL, KUBERNETES
from live.changes import sh
from live.lived_in import item, settings, workload
from live.ssh_site import FILE, Site

COMMANDS = (
    f"kcluster apply -f {FILE} --dry-run --exit-code",
    "kubectl diff --server-side --field-manager=kcluster -f /root/many.yaml",
)


def _objects(count):
    for name in (f"app{number}" for number in range(count // 4)):
        yield from (workload(name), settings(name), item("ServiceAccount", name))
        yield item("Role", name, "rbac.authorization.k8s.io/v1", rules=[])


def _seconds(laptop, command):
    began = time.monotonic()
    sh(laptop, f"HOME=/root {command}")
    return time.monotonic() - began


def unchanged_plan(rounds):
    with fresh_lab() as lab:
        site = Site(lab, [CONTROL])
        site.laptop.push(CACHE / f"bin/kubernetes-{KUBERNETES}/kubectl", "/usr/bin/kubectl", "0755")
        site.apply("--skip-check")
        lines = [f"addons, none: {median(_seconds(site.laptop, COMMANDS[0]) for _ in range(rounds)):.2f} s"]
        site.document["addons"] = [{"name": "many", "manifests": "many.yaml", "timeout": "15m"}]
        for count in (200, 2000):
            site.laptop.push("\n---\n".join(map(json.dumps, _objects(count))).encode(), "/root/many.yaml")
            site.apply("--skip-check")
            pairs = [[_seconds(site.laptop, command) for command in COMMANDS] for _ in range(rounds + 1)]
            ours, theirs = map(median, zip(*pairs[1:], strict=True))
            lines.append(
                f"addons, {count} objects: {ours:.2f} s, kubectl {theirs:.2f} s: {ours / theirs:.2f} (goal 0.5)"
            )
    return "\n".join(lines)
