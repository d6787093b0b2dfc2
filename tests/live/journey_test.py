"""One cluster from init to reset: the live test of `scripts/test`. Each step goes on from the one before."""

import json
import re
import unittest
from pathlib import Path

from kclab import quick, web
from kclab.cluster import Cluster
from kclab.parts import prebuilt
from kclab.parts.versions import CURRENT, PREBUILT, PREVIOUS
from kclab.seed import bring_images, sandbox
from kclab.settings import CONTROL
from kclab.shell import wait
from kclab.systems import System
from live.changes import kcluster, result, sh
from live.clusters import booted, own_lab, provide
from live.life import Life

AGENT = ("--namespace=stand-in-network", "daemonset/agent")
LAST_WORDS = r"stand-in-network/agent-\w+\s+on\s+{}\s+fails:.*cannot\s+connect\s+to\s+the\s+datastore"
DEFAULT_DENY = {
    "apiVersion": "networking.k8s.io/v1",
    "kind": "NetworkPolicy",
    "metadata": {"name": "default-deny", "namespace": "kube-system"},
    "spec": {"podSelector": {}, "policyTypes": ["Ingress", "Egress"]},
}
IMPATIENT = b"""apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
timeouts: {controlPlaneComponentHealthCheck: 20s}
"""


class Journey:
    @classmethod
    def setUpClass(cls):
        system = System(quick.runtime(cls.old))
        for group in quick.node_parts(system.runtime, cls.old, cls.new):
            provide(group)
        lab = own_lab(cls, f"live{cls.__name__.lower()}")
        cls.control, cls.worker = (booted(lab, name, cls.old, system) for name in (CONTROL, "cka-worker1"))
        cls.cluster = Cluster(lab, cls.control)

    def served_version(self):
        return json.loads(self.cluster.kubectl("get", "--raw=/version").check().out)["gitVersion"]

    def test_1_init_and_join(self):
        self.assertEqual(self.cluster.init(self.old), 0)
        self.cluster.join(self.worker)
        self.cluster.wait_settled()
        self.assertEqual((len(self.cluster.objects("nodes")), self.served_version()), (2, self.old))

    def test_2_pods_reach_each_other(self):
        self.assert_pods_reach_each_other()

    def test_3_backup_and_restore(self):
        self.back_up_and_restore()

    def test_4_upgrade(self):
        for node in (self.control, self.worker):
            bring_images(node, self.new)
        ignore = "--ignore-preflight-errors=SystemVerification"
        kcluster(self.control, "upgrade", "apply", self.new, "--yes", ignore).check()
        self.assertEqual(self.served_version(), self.new)

    def test_5_rollback(self):
        kcluster(self.control, "upgrade", "rollback", "--yes").check()
        self.assertEqual(self.served_version(), self.old)
        self.assertIn("before", self.config_maps())
        kcluster(self.control, "check", "--timeout=2m").check()

    def test_6_reset(self):
        for node in (self.worker, self.control):
            kcluster(node, "reset", "--force").check()
            self.assertEqual(sh(node, "find /etc/kubernetes -name '*.conf' -o -name '*.key'"), "")
        self.assertFalse(self.control.exec(["pgrep", "-x", "kube-apiserver"]).ok)


class OnNewest(Journey, Life):
    old, new = PREVIOUS, CURRENT


class WithStandInNetwork(Cluster):
    def init_command(self):
        manifest = Path(__file__).with_name("stand_in_network.yaml").read_text()
        self.control.push(manifest.replace("@pause@", sandbox(self.control)).encode(), "/root/network.yaml")
        return [*super().init_command()[:-1], "/root/network.yaml"]


class OnAnApiNetwork(Journey, Life):
    old, new = PREVIOUS, CURRENT

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.cluster = WithStandInNetwork(cls.cluster.lab, cls.control)

    def agents_have_crashed_twice(self):
        agents = self.cluster.objects("pods", AGENT[0])
        counts = [each["restartCount"] for pod in agents for each in pod["status"].get("containerStatuses", [])]
        return len(counts) == 2 and min(counts) >= 2

    def test_2a_a_crashing_network_is_named_with_its_last_words(self):
        self.cluster.kubectl("set", "env", *AGENT, "CRASH=1").check()
        self.addCleanup(self.cluster.kubectl, "rollout", "status", *AGENT)
        self.addCleanup(self.cluster.kubectl, "set", "env", *AGENT, "CRASH-")
        wait("the agents to crash", 120, self.agents_have_crashed_twice, 1)
        self.control.push(IMPATIENT, "/root/impatient.yaml")
        for node, *words in (
            (self.control, "init", "phase", "pod-network", "--config=impatient.yaml", "--pod-network=network.yaml"),
            (self.control, "status", "--exit-code"),
            (self.control, "doctor"),
            (self.worker, "doctor"),
            (self.control, "check"),
        ):
            with self.subTest(node=node.name, command=words[0]):
                failed = kcluster(node, *words)
                self.assertRegex(failed.out + failed.err, "(?s)" + LAST_WORDS.format(node.name))
                self.assertNotIn("BGP", failed.out + failed.err)
                self.assertEqual(failed.code, 5 if words[0] == "status" else 1)

    def test_2b_default_deny_is_no_fault_and_the_remedy_lets_the_check_run(self):
        """The stand-in enforces no policy, so a rule drops the packets."""
        web.apply(self.cluster, DEFAULT_DENY)
        self.addCleanup(self.cluster.kubectl, "delete", "networkpolicy", "--all", "--namespace=kube-system")
        sh(self.worker, "iptables -I FORWARD -j DROP")
        checked = result(self.control, "check")
        sh(self.worker, "iptables -D FORWARD -j DROP")
        (finding,) = checked["findings"]
        self.assertIn("kube-system/default-deny isolates the test pods", finding["what"])
        self.assertEqual((checked["passed"], checked["complete"]), (True, False))
        sh(self.control, re.search("`(.*)`", finding["remedy"])[1])
        self.assertTrue(result(self.control, "check", "--timeout=2m")["complete"])

    def test_6_reset(self):
        """The control plane goes first, so the worker's plugin has no API to release its pod."""
        web.serve(self.cluster, "left", self.worker)
        for node in (self.control, self.worker):
            kcluster(node, "reset", "--force").check()
            self.assertFalse(node.exec(["pgrep", "-x", "pause"]).ok)
            self.assertEqual(sh(node, "ls /etc/cni/net.d").split(), ["10-stand-in.conflist", "stand-in-kubeconfig"])


@unittest.skipUnless(prebuilt.available(), "micromamba is not installed")
class OnPrebuilt(Journey, Life):
    old, new = PREBUILT
