"""Machines with sshd, and an administrator's laptop from which `kcluster apply` drives them."""

import json

from kclab.cluster import Cluster, configured
from kclab.settings import CONTROL, KCLUSTER, KUBERNETES
from kclab.shell import wait
from kclab.systems import BARE, System
from live.changes import kcluster, result, sh
from live.clusters import booted

FILE = "/root/machines.yaml"
APPLY = ["apply", "--file", FILE, "--yes", "--accept-new-host-keys"]
VIRTUAL_IP = "192.168.1.10"
LAPTOP = System(BARE, ssh=True, tools=True)


def flush_neighbours(execute):
    """ip's first round deletes every old entry. It then tries to reach an empty table, which traffic may prevent."""
    flushed = execute(["ip", "neighbour", "flush", "all"])
    if "Flush not complete" not in flushed.out + flushed.err:
        flushed.check()


class Site:
    """`machines`, `document`, `version` and `settings` make up the file, less the lines with a word of `without`;
    they may be changed between runs."""

    laptop_address = "192.168.1.50"
    declines_firewall = Cluster.declines_firewall  # unless `document` has the key

    def __init__(self, lab, names, version=KUBERNETES, laptop=LAPTOP):
        self.lab, self.version = lab, version
        self.laptop = lab.node("laptop", self.laptop_address).up(None, laptop)
        self.laptop.push(KCLUSTER, "/usr/bin/kcluster", "0755")
        sh(self.laptop, "ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/id_ed25519")
        self.machines, self.settings, self.without = {}, "", ()
        self.document = {"ssh": {"user": "ubuntu"}, "podNetwork": "bridge"}
        self.nodes = [self.add(name) for name in names]
        self.cluster = Cluster(lab, lab.node(CONTROL))

    def add(self, name):
        return self.enlist(booted(self.lab, name, self.version, System(ssh=True)))

    def enlist(self, node):
        node.push(self.laptop.read("/root/.ssh/id_ed25519.pub"), "/home/ubuntu/.ssh/authorized_keys")
        wait("sshd", 30, lambda: node.exec(["systemctl", "is-active", "ssh"]).ok)
        role = "control-plane" if "control" in node.name else "worker"
        self.machines[node.name] = {"name": node.name, "address": node.address, "role": role}
        return node

    def write(self):
        own = {"apiVersion": "kcluster.dev/v1alpha1", "kind": "Machines", "machines": list(self.machines.values())}
        if self.declines_firewall and str(self.document.get("podNetwork")).startswith(("bridge", "vxlan")):
            own["networkPolicies"] = False
        lines = configured(self.nodes[0], self.version).decode().splitlines(keepends=True)
        left_out = ("advertiseAddress", "criSocket", *self.without)
        theirs = "".join(line for line in lines if not any(key in line for key in left_out))
        theirs = theirs.replace("\nnetworking:", f"\n{self.settings}\nnetworking:")
        self.laptop.push(f"{json.dumps(own | self.document, indent=1)}\n---\n{theirs}".encode(), FILE)

    def run(self, *words):
        self.write()
        return kcluster(self.laptop, *words)

    def apply(self, *flags):
        """The plan that was carried out, as "machine: action"."""
        self.write()
        return [f"{each['machine']}: {each['action']}" for each in result(self.laptop, *APPLY, *flags)["plan"]]

    def refused(self, *flags):
        """What an apply that fails says."""
        done = self.run(*APPLY, *flags)
        assert done.code != 0, done.out
        return done.err

    def everywhere(self, path):
        return [node.read(path) for node in self.nodes]

    def holders(self):
        """The machines that have the virtual IP."""
        running = [node for node in self.lab.nodes() if node.leader()]
        return [node.name for node in running if f" {VIRTUAL_IP}/" in sh(node, "ip -o address")]
