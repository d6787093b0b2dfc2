"""docs/guides/cka.md, from three bare machines to an upgraded cluster. Its commands for kubeadm and etcd's tools are
not run.

As in first_screen_test.py, the packages of pkgs.k8s.io come from a server of the lab, and the images are imported.
"""

import json
import re
from types import SimpleNamespace

from kclab.cluster import Cluster, configured
from kclab.parts.chosen import CURRENT, PREVIOUS
from kclab.seed import bring_images
from kclab.settings import CONTROL
from kclab.shell import wait
from kclab.systems import BARE, System
from live.changes import kcluster, sh
from live.clusters import own_lab
from live.consoles import lines_to_type
from live.guide import Guide
from live.internet import Internet, bring_package

NAMES = (CONTROL, "cka-worker1", "cka-worker2")


class Cka(Guide):
    def boot_bare_machines(self):
        lab = own_lab(type(self), "guidecka")
        self.site = SimpleNamespace(lab=lab)  # the page has no laptop
        self.nodes = [lab.node(name).up(None, System(BARE, tools=True)) for name in NAMES]
        self.cluster = Cluster(lab, self.nodes[0])
        bring_package(*self.nodes)
        for node in self.nodes:
            node.exec(["/usr/local/lib/lab-modules"]).check()
        Internet(self.addClassCleanup, lab, self.nodes).publish_packages(PREVIOUS, CURRENT)

    def prepare_each_machine(self):
        lines = lines_to_type("1. Prepare each machine", self.page.read_text())
        for node in self.nodes:
            for line in lines:
                node.exec(["bash", "-c", line], b"y\n", 600).check()  # apt may ask
            self.assertEqual(sh(node, "kubelet --version").split()[-1], PREVIOUS)
            self.assertEqual(sh(node, "which kubeadm etcdctl etcdutl || true"), "")
            node.exec(["/usr/local/lib/lab-runtime"]).check()
            bring_images(node, PREVIOUS)

    def kubelets(self):
        """In the order of NAMES."""
        nodes = {each["metadata"]["name"]: each for each in self.cluster.objects("nodes")}
        return [nodes[name]["status"]["nodeInfo"]["kubeletVersion"] for name in NAMES]

    def server_version(self):
        return json.loads(self.cluster.read("get", "--raw=/version"))["gitVersion"]

    def config_maps(self):
        items = self.cluster.objects("configmaps")
        return {each["metadata"]["name"]: (each["metadata"]["uid"], each.get("data")) for each in items}

    def settle(self):
        """A person takes longer from one step to the next than the cluster does to settle."""
        self.cluster.wait_settled()
        wait("a healthy cluster", 180, lambda: kcluster(self.nodes[0], "status", "--exit-code").ok, 2)

    def create_the_cluster(self):
        self.nodes[0].push(configured(self.nodes[0], PREVIOUS), "/root/lab.yaml")
        self.in_lab, self.printed = {"--pod-network-cidr 10.244.0.0/16": "--config lab.yaml"}, ""
        self.follow("2. Create the control plane")
        self.follow("3. Join the workers")
        self.settle()
        _, status = self.follow("4. Look at the cluster")
        self.assertIn("cluster health: healthy", status)
        self.assertEqual([self.server_version(), *self.kubelets()], [PREVIOUS] * 4)

    def back_up_and_restore(self):
        self.follow("5. Back up etcd")
        saved = self.config_maps()
        self.assertEqual(saved["orders"][1], {"count": "42"})
        self.cluster.kubectl("create", "configmap", "later").check()
        self.follow("6. Restore etcd")
        self.settle()
        self.assertEqual(self.config_maps(), saved)
        return saved

    def upgrade(self):
        for node in self.nodes:
            bring_images(node, CURRENT)
        self.follow("7. Upgrade the control plane")
        self.settle()
        self.assertEqual([self.server_version(), *self.kubelets()], [CURRENT, *[PREVIOUS] * 3])

        drained, _, _ = self.follow("8. Upgrade the control plane's kubelet")
        self.assertIn(f"{CONTROL} is drained", "\n".join(drained))
        self.settle()
        self.assertEqual(self.kubelets(), [CURRENT, PREVIOUS, PREVIOUS])

        printed = "\n".join(line for lines in self.follow("9. Upgrade the workers") for line in lines)
        self.assertEqual(re.findall(r"(\S+) is drained; its installed kubelet", printed), list(NAMES[1:]))
        self.settle()
        self.assertEqual(self.kubelets(), [CURRENT] * 3)
        self.assertEqual([each for each in self.cluster.objects("nodes") if each["spec"].get("unschedulable")], [])

    def test_the_guide(self):
        self.boot_bare_machines()
        self.open("cka.md")
        del self.unread["10. Practise troubleshooting"]  # ByHand and EditedObjects run it
        self.prepare_each_machine()
        self.create_the_cluster()
        saved = self.back_up_and_restore()
        self.upgrade()
        self.assertEqual(self.config_maps(), saved)
        kcluster(self.nodes[0], "check", "--timeout=2m").check()
