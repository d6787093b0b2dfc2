"""From no network to the built-in one, and from that to Calico. late_calico.yaml stands in for Calico."""

import json
import signal
import unittest
from pathlib import Path

from kclab import web
from kclab.parts.images import WEB_TAG
from kclab.seed import sandbox
from kclab.settings import CONTROL, WORKERS
from kclab.shell import wait
from live.changes import kcluster, sh
from live.clusters import own_lab
from live.ssh_site import APPLY, Site
from live.strike import at_action, strike

DENY = {
    "apiVersion": "networking.k8s.io/v1",
    "kind": "NetworkPolicy",
    "metadata": {"name": "deny"},
    "spec": {"podSelector": {"matchLabels": {"app": "web"}}},
}
WITH_HOST_PORT = {
    "apiVersion": "v1",
    "kind": "Pod",
    "metadata": {"name": "server", "labels": {"app": "web"}},
    "spec": {
        "nodeName": WORKERS[0],
        "containers": [{"name": "web", "image": WEB_TAG, "ports": [{"containerPort": web.PORT, "hostPort": 81}]}],
    },
}
# Its Service has no pods, as during the move, and it refuses what Calico's operator creates.
WEBHOOK = {
    "apiVersion": "admissionregistration.k8s.io/v1",
    "kind": "ValidatingWebhookConfiguration",
    "metadata": {"name": "guard"},
    "webhooks": [
        {
            "name": "guard.example.com",
            "admissionReviewVersions": ["v1"],
            "sideEffects": "None",
            "clientConfig": {"service": {"namespace": "default", "name": "guard"}},
            "rules": [
                {"apiGroups": ["apps"], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["daemonsets"]}
            ],
        }
    ],
}
OURS = """ip -o link; ip route show proto 107; nft list tables
ls /etc/cni/net.d /var/lib/cni/networks /etc/systemd/system"""


class OnTheBuiltinNetwork(unittest.TestCase):
    def boot(self, lab):
        self.site = Site(own_lab(type(self), lab), (CONTROL, WORKERS[0]))
        self.cluster, (self.control, self.worker) = self.site.cluster, self.site.nodes
        self.calico = Path(__file__).with_name("late_calico.yaml").read_text().replace("@pause@", sandbox(self.control))
        for node in (self.site.laptop, self.control):
            node.push(self.calico.encode(), "/root/calico.yaml")

    def start_pods(self):
        for node in self.site.nodes:
            web.bring(node)
        web.serve(self.cluster, "client", self.control)
        self.cluster.kubectl("label", "pod", "client", "app-").check()
        web.apply(self.cluster, WITH_HOST_PORT)
        wait("the server", 60, self.client_reaches_server, 1)
        web.apply(self.cluster, DENY)

    def client_reaches_server(self):
        return any(web.ask(self.cluster, "client", address) for address in web.addresses(self.cluster, "server"))

    def audit(self):
        points = json.loads(kcluster(self.worker, "audit", "-o", "json").out)["checks"]
        return json.dumps(next(each for each in points if each["id"] == "5.3.1"))

    def assert_only_calico_is_left(self):
        for node in self.site.nodes:
            self.assertNotRegex(
                sh(node, OURS), "kcluster0|kcluster-vxlan|via|kcluster\n|10-kcluster|kcluster-pod-network"
            )
        objects = self.cluster.kubectl(
            "get", "-A", "configmaps,roles,rolebindings,clusterroles,clusterrolebindings"
        ).out
        self.assertNotRegex(objects, "kcluster.pod-network")
        for node in self.cluster.objects("nodes"):
            notes = node["metadata"]["annotations"]
            self.assertNotIn("kcluster/vxlan", notes)
            self.assertRegex(notes["projectcalico.org/IPv4Address"], "^192.168.1.")
        wait("the server", 60, lambda: web.addresses(self.cluster, "server"), 1)
        wait("the policy", 30, lambda: not self.client_reaches_server(), 1)
        self.cluster.kubectl("delete", "networkpolicy", "deny").check()
        wait("the pods to reach each other", 30, self.client_reaches_server, 1)
        self.assertIn("server saw", web.ask_from(self.control, self.worker.address, 81))
        self.assertEqual(self.site.apply(), [])


class MoveToCalico(OnTheBuiltinNetwork):
    def test_a_cluster_gets_the_tunnel_and_then_moves_to_calico_although_the_run_is_killed(self):
        self.boot("livemove")
        self.site.document["podNetwork"] = "none"
        self.site.apply()
        self.site.document["podNetwork"] = "vxlan"
        self.assertIn(f"{self.worker.name}: join the built-in pod network", self.site.apply())
        self.start_pods()
        self.assertIn("podNetwork: calico", kcluster(self.control, "status").out)
        self.refuses_every_other_way()

        web.apply(self.cluster, WEBHOOK)
        self.site.document["podNetwork"] = "calico.yaml"
        shown = self.site.run("apply", "-f", "/root/machines.yaml", "--dry-run").check()
        self.assertRegex(shown.err, r"stops every pod .*\(4: default/client, default/server")
        self.assertIn("suspend the webhooks of guard", shown.out)
        self.assertTrue(self.client_reaches_server())
        move = ["kcluster", *APPLY, "--progress=json"]
        interrupted = strike(self.site.laptop, move, at_action("stop the pods"), signal.SIGTERM)
        self.assertIn("stay stopped", str(interrupted))
        status = " ".join(kcluster(self.control, "status").out.split())
        self.assertIn("stay stopped", status)
        self.assertNotIn("if you rely on them", status)
        strike(self.site.laptop, move, at_action("apply /root/calico.yaml"))
        self.assertIn("has not finished", kcluster(self.control, "doctor").out)
        self.site.apply("--skip-check")
        self.assertNotIn("matchConditions", self.cluster.read("get", "validatingwebhookconfigurations", "-o=json"))
        self.cluster.kubectl("delete", "validatingwebhookconfiguration", "guard").check()
        self.says_enforced_only_after_a_denial()
        self.assert_only_calico_is_left()

    def refuses_every_other_way(self):
        phase = kcluster(self.control, "init", "phase", "pod-network", "--pod-network", "/root/calico.yaml")
        self.assertEqual((phase.code, "podNetwork: calico" in phase.err), (3, True), phase.err)
        self.site.document["addons"] = [{"name": "calico", "manifests": "calico.yaml"}]
        self.assertIn("the add-on calico is a pod network", self.site.refused())
        del self.site.document["addons"]
        self.site.document["podNetwork"] = "calico.yaml"
        self.assertIn("the move to Calico needs every node", self.site.refused("--except", self.worker.name))

    def says_enforced_only_after_a_denial(self):
        check = ("check", "-f", "/root/machines.yaml", "--timeout=2m")
        self.assertIn("NetworkPolicies: ok", self.site.run(*check).check().out)
        self.assertIn("saw a policy deny a connection", self.audit())
        for node in self.site.nodes:
            sh(node, "touch /etc/cni/net.d/ignore-policies")
        failed = self.site.run(*check)
        self.assertEqual((failed.code, "does not enforce NetworkPolicies on" in failed.err), (1, True), failed.err)
        self.assertNotIn("saw a policy deny", self.audit())
        for node in self.site.nodes:
            sh(node, "rm /etc/cni/net.d/ignore-policies")
        refused = kcluster(self.control, "init", "phase", "pod-network", "--pod-network", "bridge", "--dry-run")
        self.assertIn("the cluster's pod network is calico", refused.err)


class CalicoBesideTheBridge(OnTheBuiltinNetwork):
    def test_its_pods_are_named_and_apply_finishes_the_move(self):
        self.boot("livebeside")
        self.site.apply()
        self.start_pods()
        wait("Calico's objects", 30, lambda: self.cluster.kubectl("apply", "-f", "/root/calico.yaml").ok, 1)
        wait("Calico", 120, lambda: self.worker.exec(["test", "-e", "/etc/cni/net.d/10-calico.conflist"]).ok, 1)
        for command in ("status", "doctor"):
            self.assertRegex(
                kcluster(self.control, command).out, r"(?s)still\s+on\s+the\s+built-in\s+one:.*default/server"
            )
        self.assertRegex(self.audit(), "still on kcluster's bridge network.*default/server")
        self.site.document["podNetwork"] = "calico.yaml"
        self.assertIn(f"{CONTROL}: let Calico detect the nodes' addresses again", self.site.apply())
        self.assert_only_calico_is_left()
