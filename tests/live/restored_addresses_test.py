"""A pod network that keeps its addresses in etcd, as Calico does, through a restore."""

import json
import re
import subprocess
import unittest

import real_servers
from kclab import web
from kclab.parts.images import WEB_TAG
from kclab.settings import CONTROL
from kclab.shell import wait
from live.changes import kcluster, sh
from live.clusters import made
from live.protected_site import FROM_FILE
from live.recovery_test import Recovering
from live.ssh_site import FILE

# Hands out the next address, and counts in a ConfigMap.
IPAM = b"""#!/bin/sh
[ "$CNI_COMMAND" = VERSION ] && exec echo '{"cniVersion": "1.0.0", "supportedVersions": ["1.0.0"]}'
[ "$CNI_COMMAND" = ADD ] || exit 0
exec 9>/run/ipam.lock; flock 9
kubectl="kubectl --kubeconfig=/etc/kubernetes/admin.conf"
last=$($kubectl get configmap ipam -o jsonpath={.data.last}) || exit 1
$kubectl patch configmap ipam -p "{\\"data\\": {\\"last\\": \\"$((last + 1))\\"}}" >&2 || exit 1
printf '{"cniVersion": "1.0.0", "ips": [{"address": "10.245.0.%s/24", "gateway": "10.245.0.1"}]}' $((last + 1))
"""
PLUGIN = {"type": "bridge", "bridge": "counted0", "isGateway": True, "ipam": {"type": "counted"}}
NETWORK = {"cniVersion": "1.0.0", "name": "counted", "plugins": [PLUGIN]}
# As after a reboot, each web server's pod gets a new sandbox.
END_SANDBOXES = """for web in $(pgrep -x web); do for pause in $(pgrep -x pause); do
[ "$(readlink /proc/$pause/ns/net)" != "$(readlink /proc/$web/ns/net)" ] || kill -9 $pause; done; done"""


class CountedNetwork(unittest.TestCase):
    @classmethod
    def install_network(cls):
        cls.cluster.wait_settled()
        cls.cluster.kubectl("create", "configmap", "ipam", "--from-literal=last=10").check()
        cls.node.push(IPAM, "/opt/cni/bin/counted", "0755")
        cls.node.push(json.dumps(NETWORK).encode(), "/etc/cni/net.d/00-counted.conflist")
        web.bring(cls.node)

    def pods(self):
        """The addresses of the ready ones, by name."""
        return {
            each["metadata"]["name"]: each["status"]["podIP"]
            for each in self.cluster.objects("pods")
            if "podIP" in each["status"] and all(one["ready"] for one in each["status"]["containerStatuses"])
        }

    def await_pods(self, what, fits):
        wait(what, 120, lambda: len(pods := self.pods()) == 2 and fits(pods), 1)
        return self.pods()


class RestoredAddresses(CountedNetwork):
    @classmethod
    def setUpClass(cls):
        cls.cluster = made(cls, "liverestoredips")
        cls.node = cls.cluster.control
        cls.install_network()
        cls.cluster.kubectl("taint", "nodes", "--all", "node-role.kubernetes.io/control-plane-").check()

    def test_1_a_pod_whose_address_the_backup_calls_free_is_recreated_or_named(self):
        web.serve(self.cluster, "bare", self.node)
        self.cluster.kubectl("create", "deployment", "managed", f"--image={WEB_TAG}").check()
        backed_up = self.await_pods("both pods", lambda pods: all(each.startswith("10.245.") for each in pods.values()))
        kcluster(self.node, "etcd", "backup", "/root/backup.tar").check()
        sh(self.node, END_SANDBOXES)
        moved = self.await_pods("new addresses", lambda pods: not set(pods.values()) & set(backed_up.values()))
        (managed,) = set(moved) - {"bare"}

        self.assertIn("is deleted and recreated", kcluster(self.node, "etcd", "restore", "/root/backup.tar").out)
        restored = kcluster(self.node, "etcd", "restore", "/root/backup.tar", "--force").check()
        self.assertRegex(restored.err, f"warning: pod default/bare: another pod may get its address {moved['bare']}")
        self.assertRegex(restored.err, f"pod default/{managed}: recreated")
        self.await_pods("its successor", lambda pods: managed not in pods)

        # The user has not acted on the warning.
        last = int(moved["bare"].rpartition(".")[2]) - 1
        self.cluster.kubectl("patch", "configmap", "ipam", "-p", json.dumps({"data": {"last": str(last)}})).check()
        self.assertEqual(web.serve(self.cluster, "twin", self.node), [moved["bare"]])
        for words in (["doctor"], ["check", "--timeout=5s"]):
            found = kcluster(self.node, *words)
            self.assertRegex(found.out + found.err, r"default/bare,\s+(default/managed\S+,\s+)?default/twin")

    def test_2_with_the_bridge_a_pod_outside_its_nodes_range_is_recreated(self):
        sh(self.node, "rm /etc/cni/net.d/00-counted.conflist")
        self.cluster.kubectl("delete", "pod", "bare", "twin").check()
        (outside,) = self.pods()
        kcluster(self.node, "etcd", "backup", "/root/bridge.tar").check()
        restored = kcluster(self.node, "etcd", "restore", "/root/bridge.tar", "--force").check()
        self.assertEqual(re.findall(r"pod (\S+): recreated", restored.err), [f"default/{outside}"])
        wait("its successor", 120, lambda: [each[:7] for each in self.pods().values()] == ["10.244."], 1)


@real_servers.required
class OnASurvivingWorker(CountedNetwork, Recovering):
    @classmethod
    def setUpClass(cls):
        cls.begin("liverestoredworker", (CONTROL, "cka-worker1"))
        cls.site.document["files"] = [{"path": "/etc/banner", "content": "listed\n"}]
        cls.site.apply("--skip-check")
        cls.cluster, cls.node = cls.site.first, cls.site.nodes[1]
        cls.node.push(cls.cluster.control.read("/etc/kubernetes/admin.conf"), "/root/admin.conf", "0600")
        cls.install_network()
        sh(cls.node, "sed -i s,/etc/kubernetes/admin.conf,/root/admin.conf, /opt/cni/bin/counted")

    def test_1_its_pods_are_recreated_and_what_the_plan_did_not_show_is_asked_again(self):
        self.cluster.kubectl("create", "deployment", "managed", f"--image={WEB_TAG}", "--replicas=2").check()
        backed_up = self.await_pods("both pods", lambda pods: all(each.startswith("10.245.") for each in pods.values()))
        self.site.drive("etcd", "backup", *FROM_FILE)
        sh(self.node, END_SANDBOXES)
        moved = self.await_pods("new addresses", lambda pods: not set(pods.values()) & set(backed_up.values()))

        argv = self.site.laptop.command(["kcluster", "etcd", "restore", *FROM_FILE, "--skip-check"])
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
        with subprocess.Popen(argv, text=True, **pipes) as restore:
            plan = ""
            while not plan.endswith("[y/N]") and (letter := restore.stdout.read(1)):
                plan += letter
            sh(self.node, "echo edited >/etc/banner")
            rest = restore.communicate("y\nn\n")[0]
        self.assertIn("is deleted and recreated", plan)
        self.assertRegex(rest, r"(?s)update /etc/banner.*did not show all of this.*the file was not applied")
        self.assertEqual(sh(self.node, "cat /etc/banner"), "edited\n")
        self.await_pods("their successors", lambda pods: not set(pods) & set(moved))

    def test_2_turning_encryption_on_ends_with_a_backup(self):
        self.site.apply("--skip-check")
        before = self.site.drive("etcd", "backups", "--file", FILE)["backups"]
        self.site.drive("encryption", "enable", *FROM_FILE)
        self.assertEqual(len(self.site.drive("etcd", "backups", "--file", FILE)["backups"]), len(before) + 1)
