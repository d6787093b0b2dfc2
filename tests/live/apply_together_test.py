"""`kcluster apply` starts a new cluster's control planes together."""

import json
import re

from kclab.balancer import ADDRESS as BALANCER
from kclab.settings import CONTROL_PLANES
from live.apply_test import EVENTS, Applying
from live.changes import kcluster, result, sh
from live.clusters import own_lab
from live.ssh_site import APPLY, Site, flush_neighbours
from live.strike import strike

# What a control plane consists of, less what names its time or its predecessors.
FILES = """cd /etc
find kubernetes /var/lib/kcluster/*.json systemd/system/kcluster* cni -type f -printf '%p %m\\n' | sort
cat kubernetes/manifests/* kubernetes/kubelet.conf /var/lib/kubelet/*.yaml /var/lib/kubelet/*.env |
grep -v -- --initial-cluster"""
ENCRYPTED = """apiServer:
  extraArgs: [{name: encryption-provider-config, value: /etc/kubernetes/encryption/config.yaml}]
  extraVolumes: [{name: encryption, hostPath: /etc/kubernetes/encryption, mountPath: /etc/kubernetes/encryption}]"""


class Together(Applying):
    @classmethod
    def begin(cls, lab, settings=""):
        cls.site = Site(own_lab(cls, lab), CONTROL_PLANES)
        cls.site.lab.balancer().up(cls.site.nodes)
        cls.site.settings = f"controlPlaneEndpoint: {BALANCER}\n{settings}"
        cls.first, cls.second, cls.third = cls.site.nodes

    def assert_members(self, count):
        members = result(self.first, "etcd", "members")["members"]
        self.assertEqual([(bool(each["clientURLs"]), each["isLearner"]) for each in members], [(True, False)] * count)
        self.assert_ready()
        self.assertEqual(self.site.apply(), [])


class ApplyTogether(Together):
    @classmethod
    def setUpClass(cls):
        cls.begin("livetogether", ENCRYPTED)

    def assert_nothing_restarted(self, node):
        """A leader exits when its API server is slow for 10 s, so this class runs alone: see tests/live_classes.py."""
        logs = sh(node, "ls /var/log/pods/*-cka-control*/*/*.log").split()
        names = [log.rpartition("/")[2] for log in logs]
        self.assertEqual(names, ["0.log"] * 4, sh(node, f"tail -n 3 {' '.join(logs)}"))

    def test_1_they_form_one_etcd_cluster_and_nothing_restarts(self):
        self.assertIn("cka-control3: start the control plane", self.site.apply())
        self.assert_members(3)
        for node in self.site.nodes:
            self.assertNotIn("promote member", sh(node, "cat /var/log/pods/*_etcd-*/etcd/*.log"))
            self.assert_nothing_restarted(node)
        self.site.cluster.kubectl("create", "secret", "generic", "shared", "--from-literal=a=b").check()
        for node in self.site.nodes:
            kubectl = f"kubectl --kubeconfig /etc/kubernetes/admin.conf --server https://{node.address}:6443"
            sh(node, f"{kubectl} get secret shared")

    def test_2_kubeadm_and_kcluster_find_nothing_unusual(self):
        self.site.cluster.wait_settled()
        for node in self.site.nodes:
            sh(node, "kubeadm upgrade node --dry-run --ignore-preflight-errors=all; rm -rf /etc/kubernetes/tmp")
            kcluster(node, "config", "diff").check()

    def test_3_one_that_leaves_and_joins_again_ends_up_the_same(self):
        def description():
            node = self.node(self.third.name)
            marks = json.dumps([node["metadata"]["labels"], node["spec"]["taints"]], indent=1, sort_keys=True)
            return sh(self.third, FILES) + marks

        together = description()
        sh(self.third, "kcluster reset --force --clean-network")
        kcluster(self.first, "node", "remove", self.third.name)
        self.assertNotIn("cka-control3: start the control plane", self.site.apply())
        self.maxDiff = None
        self.assertEqual(description(), together)
        self.assert_members(3)


class ApplyTogetherLosingOne(Together):
    def lose_third(self, lab, moment):
        """The first run, during which its power is cut."""
        self.begin(lab)
        self.site.write()

        def cut(event):
            if event.get("machine") == self.third.name and re.fullmatch(
                moment, f"{event['event']} {event.get('text')}"
            ):
                self.third.kill()

        self.assertEqual(strike(self.site.laptop, EVENTS, cut).code, 1)

    def test_1_it_comes_back(self):
        self.lose_third("livelosing1", "began start the control plane")
        self.site.enlist(self.third.up())
        for node in (self.site.laptop, self.first, self.second):
            flush_neighbours(node.exec)  # in the lab it comes back with another MAC address
        self.assertIn("cka-control3: start the control plane", self.site.apply())
        self.assert_members(3)
        self.site.cluster.wait_settled()
        self.site.lab.down()

    def test_2_it_is_gone_for_good(self):
        self.lose_third("livelosing2", "began start the control plane")
        del self.site.machines[self.third.name]
        self.assertIn("add --prune", self.site.run(*APPLY).err)
        self.assertIn("cka-control: remove the etcd member cka-control3", self.site.apply("--prune"))
        self.assert_members(2)
