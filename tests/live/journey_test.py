"""One cluster from its creation to its reset. Each step goes on from the one before."""

import json
import re
from pathlib import Path

import yaml

from kclab import web
from kclab.cluster import Cluster
from kclab.parts.chosen import CURRENT, PREVIOUS
from kclab.seed import bring_images, bring_programs, sandbox
from kclab.settings import CONTROL
from kclab.shell import wait
from live.changes import kcluster, result, sh
from live.clusters import booted, own_lab
from live.life import Life
from live.policies import Policies, bring_firewall
from live.protected_site import FROM_FILE
from live.protections import Protected
from live.ssh_site import APPLY, Site

WORKER = "cka-worker1"
IS_PATCH = PREVIOUS.rpartition(".")[0] == CURRENT.rpartition(".")[0]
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


class Steps:
    def assert_serves(self, version):
        self.assertEqual(json.loads(self.cluster.kubectl("get", "--raw=/version").check().out)["gitVersion"], version)

    def test_2_pods_reach_each_other(self):
        self.assert_pods_reach_each_other()

    def test_3_backup_and_restore(self):
        self.back_up_and_restore()


class Journey(Steps, Policies, Protected, Life):
    """The live test of `scripts/test`: `apply` drives two machines over ssh."""

    @classmethod
    def setUpClass(cls):
        cls.site = Site(own_lab(cls, "livejourney"), (CONTROL, WORKER), PREVIOUS)
        cls.cluster, (cls.control, cls.worker) = cls.site.cluster, cls.site.nodes
        cls.site.declines_firewall = False
        bring_firewall(*cls.site.nodes)

    def assert_all_run(self, version):
        self.assert_serves(version)
        kubelets = [node["status"]["nodeInfo"]["kubeletVersion"] for node in self.cluster.objects("nodes")]
        self.assertEqual(kubelets, [version] * 2)
        self.assertEqual(self.site.apply(), [])

    def test_0_generate_finds_the_machines_names_and_addresses(self):
        sh(self.site.laptop, f"printf 'Host second\\nHostName {self.worker.address}\\n' >>/root/.ssh/config")
        targets = (f"ubuntu@{self.control.address}", "ubuntu@second")
        text = kcluster(self.site.laptop, "config", "generate", "--accept-new-host-keys", *targets).check().out
        machines, cluster = yaml.safe_load_all(text)
        expected = [self.site.machines[CONTROL], self.site.machines[WORKER] | {"ssh": {"host": "second"}}]
        self.assertEqual(machines["machines"], expected)
        self.assertEqual((machines["podNetwork"], cluster["kubernetesVersion"]), ("bridge", PREVIOUS))
        self.site.laptop.exec(["kcluster", "config", "validate", "-f", "-"], text.encode()).check()
        self.site.document = machines

    def test_1_the_generated_file_becomes_a_protected_cluster(self):
        shown = self.site.run(*APPLY).check().out
        self.assert_all_run(PREVIOUS)
        self.assert_is_protected(*self.site.nodes)
        self.assertNotIn("NetworkPolicies", kcluster(self.control, "status").out)
        copy = re.search("to keep a copy on this computer: (.*)", shown)[1]
        sh(self.site.laptop, f"{copy}; kcluster etcd verify kcluster-*.tar")

    def test_3a_a_policy_denies_one_connection_and_allows_another(self):
        self.addCleanup(self.cluster.kubectl, "delete", "pods,networkpolicies", "--all")
        self.start_pods_and_policy()
        self.assert_policy_holds()

    def test_3b_undelete_needs_no_backups_name(self):
        self.cluster.kubectl("create", "configmap", "newer-than-any-backup").check()
        self.cluster.kubectl("delete", "configmap", "newer-than-any-backup").check()
        self.site.run("etcd", "undelete", *FROM_FILE, "-n", "default", "--yes").check()
        self.assertIn("newer-than-any-backup", self.cluster.read("get", "configmaps"))
        self.assertIn("changes are saved up to", kcluster(self.control, "status").out)

    def upgrade_without_drains(self):
        for node in self.site.nodes:
            web.serve(self.cluster, f"on-{node.name}", node)  # no drain would accept a pod without a controller
        self.addCleanup(self.cluster.kubectl, "delete", "pods", "--all")
        containers = ("get", "pods", "-o", "jsonpath={..containerID}")
        before = self.cluster.read(*containers)
        self.assertIn("no controller", self.site.refused("--dry-run"))
        self.site.document["drainForPatches"] = False
        self.assertIn("no controller", self.site.refused("--dry-run", "--drain-for-patches"))
        done = self.site.run(*APPLY).check()
        self.assertRegex(done.out, f"changed: {CONTROL}, {WORKER}: upgrade the kubelet .* no pod restarts")
        self.assertNotIn("have stopped or restarted", done.err)
        self.assertEqual(self.cluster.read(*containers), before)

    def test_4_upgrade(self):
        for node in self.site.nodes:
            bring_images(node, CURRENT)
            bring_programs(node, CURRENT)
        self.site.version = CURRENT
        if IS_PATCH:
            self.upgrade_without_drains()
        else:
            self.site.apply()
        self.assert_all_run(CURRENT)
        self.assertIn("before", self.config_maps())
        self.assert_has_no_failure_in_audit(self.site.nodes)

    def test_5_reset(self):
        self.site.run("reset", *FROM_FILE, "--yes").check()
        for node in self.site.nodes:
            self.assertEqual(sh(node, "find /etc/kubernetes -name '*.conf' -o -name '*.key'"), "")
            self.assertNotRegex(sh(node, "iptables-save"), "KUBE-ROUTER|KUBE-NWPLCY|kcluster-firewall")
        sh(self.control, "test ! -e /var/lib/kcluster/backups")
        self.assertFalse(self.control.exec(["pgrep", "-x", "kube-apiserver"]).ok)


class WithStandInNetwork(Cluster):
    declines_firewall = False  # the flag is only for the built-in network

    def init_command(self):
        manifest = Path(__file__).with_name("stand_in_network.yaml").read_text()
        self.control.push(manifest.replace("@pause@", sandbox(self.control)).encode(), "/root/network.yaml")
        return [*super().init_command()[:-1], "/root/network.yaml"]


class OnAnApiNetwork(Steps, Life):
    """With the commands that are typed on each node, and a pod network that needs the API."""

    @classmethod
    def setUpClass(cls):
        lab = own_lab(cls, "liveonanapinetwork")
        cls.control, cls.worker = (booted(lab, name, PREVIOUS) for name in (CONTROL, WORKER))
        cls.cluster = WithStandInNetwork(lab, cls.control)

    def test_1_init_and_join(self):
        self.assertEqual(self.cluster.init(PREVIOUS), 0)
        self.cluster.join(self.worker)
        self.cluster.wait_settled()
        self.assertEqual(len(self.cluster.objects("nodes")), 2)
        self.assert_serves(PREVIOUS)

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

    def test_4_upgrade(self):
        for node in (self.control, self.worker):
            bring_images(node, CURRENT)
        ignore = "--ignore-preflight-errors=SystemVerification"
        kcluster(self.control, "upgrade", "apply", CURRENT, "--yes", ignore).check()
        self.assert_serves(CURRENT)

    def test_5_rollback(self):
        kcluster(self.control, "upgrade", "rollback", "--yes").check()
        self.assert_serves(PREVIOUS)
        self.assertIn("before", self.config_maps())
        kcluster(self.control, "check", "--timeout=2m").check()

    def test_6_reset(self):
        """The control plane goes first, so the worker's plugin has no API to release its pod."""
        web.serve(self.cluster, "left", self.worker)
        for node in (self.control, self.worker):
            kcluster(node, "reset", "--force").check()
            self.assertFalse(node.exec(["pgrep", "-x", "pause"]).ok)
            self.assertEqual(sh(node, "ls /etc/cni/net.d").split(), ["10-stand-in.conflist", "stand-in-kubeconfig"])
