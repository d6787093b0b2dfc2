"""Each command that a person waits for, on a node and with a file, at the usual size and at ten times that."""

import base64
import json
import os
import random
import re
import subprocess
import time
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from bench.changes import fresh_lab
from kclab import web
from kclab.parts.chosen import CURRENT, PREVIOUS
from kclab.seed import bring_images
from kclab.settings import CONTROL, WORKERS
from kclab.shell import wait
from live.changes import sh
from live.lived_in import definition, item, workload
from live.ssh_site import FILE, Site

BACKUP = "/root/backup.tar"
APPLICATIONS, LOST = 5, 500  # namespaces, and ConfigMaps to undelete, at the usual size
# Those in the first list also take --file.
EVERYWHERE = [
    "status",
    "doctor",
    "check",
    "audit",
    "certs check-expiration",
    "etcd status",
    f"upgrade plan {CURRENT}",
    f"etcd backup {BACKUP}",
    f"etcd drill {BACKUP}",
    f"etcd objects {BACKUP}",
    f"etcd objects {BACKUP} --changed",
    f"etcd undelete {BACKUP} --namespace lost --yes",
]
ON_A_NODE = [f"upgrade plan {CURRENT} --try"]
WITH_A_FILE = ["apply --dry-run", "apply --yes", "reboot --dry-run", "reboot --update --dry-run"]


@dataclass(frozen=True)
class Cost:
    seconds: float
    cpu: float
    megabytes: float
    requests: int
    code: int

    def __str__(self):
        failure = f" (exit code {self.code})" if self.code else ""
        return f"{self.seconds:.1f}, {self.cpu:.2f}, {self.megabytes:.0f}, {self.requests}{failure}"


def _application(number):
    """1,000 objects. Its 60 pods are never scheduled, because two cores could not run them."""
    space, noise = {"namespace": f"app{number}"}, random.Random(number)
    kinds = [f"Part{number}x{each}" for each in range(4)]
    objects = [item("Namespace", space["namespace"]), *map(definition, kinds)]
    for each in range(20):
        name = f"web{each}"
        made = workload(name, replicas=3, pod={"schedulerName": "none"})
        budget = {"minAvailable": 3, "selector": {"matchLabels": {"app": name}}}
        objects.append(made | {"metadata": made["metadata"] | space})
        objects.append(item("PodDisruptionBudget", name, "policy/v1", space, spec=budget))
    for each in range(5):
        data = {"release": base64.b64encode(noise.randbytes(300_000)).decode()}
        objects.append(item("Secret", f"sh.helm.release.v1.app.v{each}", metadata=space, data=data))
    objects += _config_maps(space["namespace"], 670)
    custom = [item(kinds[n % 4], f"p{n}", "example.com/v1", space, spec={"size": n}) for n in range(200)]
    return objects, custom


def _config_maps(space, count):
    data = {"settings": "key = value\n" * 80}
    return [item("ConfigMap", f"c{each}", metadata={"namespace": space}, data=data) for each in range(count)]


def _create(site, objects):
    listed = json.dumps({"apiVersion": "v1", "kind": "List", "items": objects}).encode()
    site.cluster.control.exec(["kubectl", "create", "-f", "-"], listed, timeout=1800).check()


def _requests(site):
    """Without watches and leases, of which an idle cluster has many."""
    metrics = site.cluster.read("get", "--raw", "/metrics")
    counts = re.findall(r"(?m)^apiserver_request_total\{(.*)\} (\S+)$", metrics)
    return round(sum(float(count) for labels, count in counts if not re.search('WATCH|leases|z"', labels)))


def _sample(nodes, cpu, peak):
    """Of kcluster's own processes, without the programs that they start."""
    for pid in (pid for node in nodes for pid in node.groups.pids()):
        with suppress(OSError, TypeError):  # it has ended
            stat = Path(f"/proc/{pid}/stat").read_text()
            if "(kcluster" in stat:
                cpu[pid] = sum(map(int, stat.rpartition(")")[2].split()[11:13])) / os.sysconf("SC_CLK_TCK")
                peak[pid] = int(re.search(r"VmHWM:\s+(\d+)", Path(f"/proc/{pid}/status").read_text())[1]) / 1000


def _measure(site, node, argv):
    nodes, idle, cpu, peak = {node, site.cluster.control}, {}, {}, {}
    _sample(nodes, idle, {})
    requests, began = _requests(site), time.monotonic()
    with subprocess.Popen(node.command(argv), stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as program:
        while program.poll() is None:
            _sample(nodes, cpu, peak)
            time.sleep(0.03)
    seconds = time.monotonic() - began
    own = cpu.keys() - idle.keys()
    memory = max((peak.get(pid, 0) for pid in own), default=0)
    return Cost(seconds, sum(cpu[pid] for pid in own), memory, _requests(site) - requests, program.returncode)


def _lose_namespace(site):
    site.cluster.kubectl("delete", "--raw", "/api/v1/namespaces/lost/configmaps").check()


def _costs(site, scale):
    """By command and place."""
    costs = {}
    for place, node, commands, flags in (
        ("node", site.cluster.control, EVERYWHERE + ON_A_NODE, []),
        ("file", site.laptop, EVERYWHERE + WITH_A_FILE, ["--file", FILE]),
    ):
        sh(node, f"rm -f {BACKUP}")
        for command in commands:
            if "undelete" in command:
                _lose_namespace(site)
            costs[command.replace(f" {BACKUP}", ""), place] = _measure(
                site, node, ["kcluster", *command.split(), *flags]
            )
    _lose_namespace(site)
    began = time.monotonic()
    _create(site, _config_maps("lost", scale * LOST))
    costs["kubectl create, of what undelete brings", "node"] = Cost(time.monotonic() - began, 0, 0, 0, 0)
    return costs


def every_command(_rounds):
    """One round, which takes a quarter of an hour."""
    with fresh_lab() as lab:
        site = Site(lab, (CONTROL, *WORKERS[:2]), PREVIOUS)
        site.document |= {"monitor": False, "backup": {"enabled": False}}
        site.apply("--skip-check")
        bring_images(site.cluster.control, CURRENT)
        web.apply(site.cluster, item("Namespace", "lost"))
        taken, created = [], 0
        for scale in (1, 10):
            parts = [_application(number) for number in range(created, scale * APPLICATIONS)]
            created += len(parts)
            for objects in zip(*parts, strict=True):
                _create(site, [each for part in objects for each in part])
            _lose_namespace(site)
            _create(site, _config_maps("lost", scale * LOST))
            pods = "kubectl get pods --all-namespaces --field-selector=spec.schedulerName=none -o name | wc -l"
            wait(
                "the pods",
                600,
                lambda pods=pods, created=created: int(sh(site.cluster.control, pods)) == 60 * created,
                5,
            )
            taken.append(_costs(site, scale))
    rows = [
        f"| `{command}` | {place} | {cost} | {taken[1][command, place]} |"
        for (command, place), cost in taken[0].items()
    ]
    return "\n".join(["| seconds, CPU seconds, MB, requests | where | usual | ten times |", *rows])
