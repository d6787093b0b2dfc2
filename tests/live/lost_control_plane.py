"""A site whose only control plane is lost again and again, and a picture of what runs on it."""

import json
import re
import unittest

from kclab.cluster import Cluster
from kclab.shell import wait
from live.changes import kcluster, result, sh
from live.clusters import booted
from live.old_site import OLD_SYSTEM
from live.protected_site import RESTORE

BACKUP = "/root/backup.tar"
BY_HAND = ["etcd", "restore", BACKUP, "--pki", "--ignore-preflight-errors=SystemVerification"]
WITH_FILE = [*RESTORE, BACKUP, "--skip-check"]
MANIFESTS = "/etc/kubernetes/manifests"
PROGRAMS = ("etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet")
CERTIFICATES = "find /etc/kubernetes/ -type f -name '*.crt' | sort | xargs sha256sum"


class LostControlPlane(unittest.TestCase):
    """Its subclasses set `site`, an OldSite, and `name`, the control plane's name in the cluster."""

    maxDiff = None

    @property
    def control(self):
        return self.site.cluster.control

    def kubectl(self, *words):
        return self.site.cluster.read(*words)

    def static_pods(self):
        pods = self.site.cluster.objects("pods", "-A", f"--field-selector=spec.nodeName={self.name}")
        return [pod for pod in pods if "kubernetes.io/config.mirror" in pod["metadata"].get("annotations", {})]

    def all_static_pods_run(self):
        """The restored data have mirror pods too, but not the kubelet's present containers."""
        present = sh(self.control, "ctr -n k8s.io tasks ls -q")
        states = [pod["status"].get("containerStatuses", [{}]) for pod in self.static_pods()]
        ids = [each.get("containerID", "none").rpartition("/")[2] for state in states for each in state]
        return len(states) == len(sh(self.control, f"ls {MANIFESTS}").split()) and all(each in present for each in ids)

    def what_runs(self):
        """Read from the processes, the kubelet and the API, and not from the files that a restore writes."""
        wait("the static pods", 120, self.all_static_pods_run, 1)
        node = json.loads(self.kubectl("get", "node", self.name, "-o", "json"))
        return {
            "commands": {name: self.control.exec(["pgrep", "-ax", name[:15]]).out.split()[2:] for name in PROGRAMS},
            "pods": {pod["metadata"]["name"]: pod["spec"] for pod in self.static_pods()},
            "kubelet": json.loads(self.kubectl("get", "--raw", f"/api/v1/nodes/{self.name}/proxy/configz")),
            "labels": node["metadata"]["labels"],
            "taints": [each for each in node["spec"].get("taints", []) if "node.kubernetes.io" not in each["key"]],
            "data": self.kubectl("get", "configmap", "orders", "-o", "jsonpath={.metadata.uid}"),
        }

    def back_up(self):
        """Returns what `etcd backup` says that a restore would not bring back."""
        type(self).before = self.what_runs()
        type(self).old = self.name, self.control.address
        type(self).certificates = sh(self.control, CERTIFICATES)
        gaps = result(self.control, "etcd", "backup", BACKUP)["gaps"]
        self.site.laptop.push(self.control.read(BACKUP), BACKUP, "0600")
        self.site.describe()
        return gaps

    def replace_machine(self, host, address):
        """The new one has the packages and the images of the version, and nothing else."""
        site = self.site
        self.control.forget()
        site.lab.node(host, address).up(site.version, OLD_SYSTEM)
        node = site.enlist(booted(site.lab, host, site.version, OLD_SYSTEM))
        sh(site.laptop, f"ssh-keygen -R {address} 2>/dev/null || true")
        site.forget_neighbours()
        site.nodes[0], site.cluster = node, Cluster(site.lab, node, "kubeadm")
        Cluster(site.lab, node).equip(node)
        node.push(site.laptop.read(BACKUP), BACKUP, "0600")
        name, old = self.old
        site.text = re.sub(rf"{re.escape(old)}\b", address, site.text).replace(f"name: {name}\n", f"name: {host}\n")
        site.add_line("Machines", "install: nothing")
        ignored = "{apiVersion: kubeadm.k8s.io/v1beta4, kind: InitConfiguration, nodeRegistration: {%s}}"
        line = "ignorePreflightErrors: [SystemVerification]"
        if "kind: InitConfiguration" in site.text:
            site.add_line("InitConfiguration", f"nodeRegistration: {{{line}}}")
        else:
            site.text += f"---\n{ignored % line}\n"
        return node

    def assert_runs_as_before(self, name, adjust=lambda expected: None):
        """Nothing differs but the name and the address, and what `adjust` changes in the expectation."""
        type(self).name = name
        old_name, old_address = self.old
        text = re.sub(rf"{re.escape(old_address)}\b", self.control.address, json.dumps(self.before))
        expected = json.loads(re.sub(rf"{old_name}\b", name, text))
        adjust(expected)
        self.assertEqual(self.what_runs(), expected)
        if (name, self.control.address) == self.old:
            self.assertEqual(sh(self.control, CERTIFICATES), self.certificates)

    def assert_refused_untouched(self, says):
        refused = kcluster(self.control, *BY_HAND, "--ignore-preflight-errors=all")
        self.assertRegex(refused.err, says)
        self.assertFalse(refused.ok)
        self.assertEqual(sh(self.control, "find /etc/kubernetes /member -type f 2>/dev/null || true"), "")
        return refused.err
