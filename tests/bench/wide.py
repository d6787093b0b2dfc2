"""Each command that a person waits for, on a node and with a file, at the usual size and at ten times that."""

import os
import re
import subprocess
import sys
import tempfile
import time
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from bench import applications
from bench.changes import fresh_lab
from kclab.parts.chosen import CURRENT, PREVIOUS
from kclab.seed import bring_images
from kclab.settings import CONTROL, WORKERS
from live.changes import sh
from live.lived_in import item
from live.ssh_site import FILE, Site

BACKUP = "/root/backup.tar"
APPLICATIONS, KINDS, LOST = 50, 20, 500  # at the usual size; the last are ConfigMaps to undelete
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
    f"upgrade plan {CURRENT} --try",
]
WITH_A_FILE = ["apply --dry-run", "apply --yes", f"reboot --only {WORKERS[1]} --yes"]


@dataclass(frozen=True)
class Cost:
    seconds: float
    cpu: float
    megabytes: float
    requests: int
    copy_megabytes: float  # of a backup's copy: its API server and its etcd

    def __str__(self):
        copy = f"; the copy: {self.copy_megabytes:.0f} MB" if self.copy_megabytes else ""
        return f"{self.seconds:.1f}, {self.cpu:.1f}, {self.megabytes:.0f}, {self.requests}{copy}"


class NewProcesses:
    """Samples the processes that start on this machine from now on."""

    def __init__(self):
        self.cpu, self.peak, self.copy_peak = {}, 0.0, 0.0
        self.earlier = self._pids()

    def _pids(self):
        return set(filter(str.isdigit, os.listdir("/proc")))

    def sample(self):
        copy = 0.0
        for pid in self._pids() - self.earlier:
            with suppress(OSError, TypeError):  # it has ended
                stat, status = (Path(f"/proc/{pid}/{name}").read_text() for name in ("stat", "status"))
                if "(kcluster" in stat:
                    self.cpu[pid] = sum(map(int, stat.rpartition(")")[2].split()[11:13])) / os.sysconf("SC_CLK_TCK")
                    self.peak = max(self.peak, int(re.search(r"VmHWM:\s+(\d+)", status)[1]) / 1000)
                elif "(kube-apiserver)" in stat or "(etcd)" in stat:
                    copy += int(re.search(r"RssAnon:\s+(\d+)", status)[1]) / 1000
        self.copy_peak = max(self.copy_peak, copy)


def _requests(site):
    """Without watches, leases and health checks, of which an idle cluster has many."""
    counts = re.findall(r"(?m)^apiserver_request_total\{(.*)\} (\S+)$", site.cluster.read("get", "--raw", "/metrics"))
    return round(sum(float(count) for labels, count in counts if not re.search('WATCH|leases|z"', labels)))


def measure(site, node, command):
    argv = ["kcluster", *command.split(), *(["--file", FILE] if node is site.laptop else [])]
    requests, processes = _requests(site), NewProcesses()
    began = time.monotonic()
    with tempfile.TemporaryFile() as said, subprocess.Popen(node.command(argv), stdout=said, stderr=said) as program:
        while program.poll() is None:
            processes.sample()
            with suppress(subprocess.TimeoutExpired):
                program.wait(min(0.02 + (time.monotonic() - began) / 50, 0.25))
        seconds = time.monotonic() - began
        said.seek(0)
        # The default profile fails the audit.
        assert program.returncode == 0 or command == "audit", f"{command}: {said.read()[-3000:].decode()}"
    return Cost(seconds, sum(processes.cpu.values()), processes.peak, _requests(site) - requests, processes.copy_peak)


def lose_config_maps(site):
    site.cluster.kubectl("delete", "--raw", "/api/v1/namespaces/lost/configmaps").check()


def create_lost(site, scale):
    """Returns the seconds that kubectl takes."""
    lose_config_maps(site)
    began = time.monotonic()
    applications.create(site.cluster, applications.config_maps("lost", scale * LOST))
    return time.monotonic() - began


def logins(site):
    """Seconds for ssh and sudo alone, on all machines at once."""
    began = time.monotonic()
    sh(site.laptop, "".join(f"ssh ubuntu@{node.address} sudo true & " for node in site.nodes) + "wait")
    return time.monotonic() - began


def _costs(site):
    """By command and place."""
    costs = {}
    for place, node, own in (("node", site.cluster.control, []), ("file", site.laptop, WITH_A_FILE)):
        sh(node, f"rm -f {BACKUP}")
        for command in EVERYWHERE + own:
            if "undelete" in command:
                lose_config_maps(site)
            name = re.sub(f" ({BACKUP}|{CURRENT}|{WORKERS[1]}|lost|--yes)", "", command)
            costs[name, place] = measure(site, node, command)
            print(f"{name}, {place}: {costs[name, place]}", file=sys.stderr, flush=True)
    return costs


def lived_in_site(lab):
    """Returns it with its first application as etcd has it. No timer runs beside the commands."""
    site = Site(lab, (CONTROL, *WORKERS[:2]), PREVIOUS)
    site.document |= {"monitor": False, "backup": {"enabled": False}, "encryptSecrets": False}
    site.settings = applications.SETTINGS
    site.apply("--skip-check")
    bring_images(site.cluster.control, CURRENT)
    applications.create(site.cluster, [item("Namespace", "lost")])
    applications.define_kinds(site.cluster, range(KINDS))
    applications.create_first(site.cluster)
    return site, applications.stored_first(site.cluster)


def every_command(_rounds):
    """One round, which takes a quarter of an hour."""
    with fresh_lab() as lab:
        site, first = lived_in_site(lab)
        taken, by_kubectl, by_ssh = [], [], []
        for scale, copies in ((1, range(1, APPLICATIONS)), (10, range(APPLICATIONS, 10 * APPLICATIONS))):
            if scale > 1:
                applications.define_kinds(site.cluster, range(KINDS, scale * KINDS))
            applications.add_copies(site.cluster, first, copies)
            applications.await_quiet(site.cluster.control)
            by_kubectl.append(f"{create_lost(site, scale):.1f}")
            by_ssh.append(f"{logins(site):.1f}")
            taken.append(_costs(site))
    rows = [f"| `{name}` | {place} | {cost} | {taken[1][name, place]} |" for (name, place), cost in taken[0].items()]
    header = "| seconds, CPU seconds, MB, requests | where | usual | ten times |"
    rows.append(f"| `kubectl create` of what is undeleted | node | {' | '.join(by_kubectl)} |")
    rows.append(f"| the logins alone | file | {' | '.join(by_ssh)} |")
    return "\n".join([header, *rows])


def large_objects(_rounds):
    """The memory of a copy whose 200 MB are Secrets, all of which an API server holds."""
    with fresh_lab() as lab:
        site = Site(lab, (CONTROL,))
        site.document |= {"monitor": False, "backup": {"enabled": False}}
        site.apply("--skip-check")
        for part in range(10):
            releases = [applications.helm_release("default", f"app{part}x{each}", 1_000_000) for each in range(20)]
            applications.create(site.cluster, releases)
        node, lines = site.cluster.control, []
        real = "grep -h RssAnon /proc/$(pidof kube-apiserver)/status /proc/$(pidof etcd)/status"
        held = sum(map(int, re.findall(r"\d+", sh(node, real))))
        lines.append(f"the cluster's own API server and etcd, with these Secrets: {held / 1000:.0f} MB")
        sh(node, f"kcluster etcd backup {BACKUP}; cp /proc/meminfo /root; mount --bind /root/meminfo /proc/meminfo")
        for available in (8000, 900):  # MiB, as the node is told
            node.push(f"MemAvailable: {available << 10} kB\n".encode(), "/root/available")
            sh(node, "cd /root; grep -v MemAvailable meminfo >>available; cat available >meminfo")
            cost = measure(site, node, f"etcd drill {BACKUP}")
            lines.append(f"a drill of 200 Secrets of 1 MB, with {available} MiB available: {cost}")
        return "\n".join(lines)
