"""A pod network that keeps its addresses in etcd, as Calico does, through a restore."""

import json
import re
import unittest

from kclab import web
from kclab.parts.images import WEB_TAG
from kclab.shell import wait
from live.changes import kcluster, sh
from live.clusters import made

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


class RestoredAddresses(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = made(cls, "liverestoredips")
        cls.node = cls.cluster.control
        cls.cluster.wait_settled()
        cls.cluster.kubectl("create", "configmap", "ipam", "--from-literal=last=10").check()
        cls.cluster.kubectl("taint", "nodes", "--all", "node-role.kubernetes.io/control-plane-").check()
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

    def test_1_a_pod_whose_address_the_backup_calls_free_is_recreated_or_named(self):
        web.serve(self.cluster, "bare", self.node)
        self.cluster.kubectl("create", "deployment", "managed", f"--image={WEB_TAG}").check()
        backed_up = self.await_pods("both pods", lambda pods: all(each.startswith("10.245.") for each in pods.values()))
        kcluster(self.node, "etcd", "backup", "/root/backup.tar").check()
        sh(self.node, END_SANDBOXES)
        moved = self.await_pods("new addresses", lambda pods: not set(pods.values()) & set(backed_up.values()))
        (managed,) = set(moved) - {"bare"}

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
