"""What a bad Node and an interrupted command can do to a real control plane, with its kernel, iptables and etcd."""

import json
import unittest

from kclab.shell import wait
from live.clusters import made

VIRTUAL = "-m comment --comment kcluster-virtual-ip"
TRACKED = f"-p tcp -m conntrack --ctstate DNAT --ctorigdst 192.0.2.1 --ctorigdstport 6443 {VIRTUAL}"
RULES = (
    f"iptables -t raw -I PREROUTING -d 192.0.2.1 -p tcp --syn --dport 6443 {VIRTUAL} -j DROP",
    f"iptables -I FORWARD {TRACKED} -j ACCEPT",
    f"iptables -t nat -I POSTROUTING {TRACKED} -j MASQUERADE",
    f"iptables -t nat -I OUTPUT -d 192.0.2.1 -p tcp --dport 6443 {VIRTUAL} -j DNAT --to-destination 192.0.2.2:6443",
    "iptables -I INPUT ! -i lo -p tcp --syn --dport 6444 -m comment --comment kcluster-api-hold -j DROP",
)
# It keeps the agent alive as a driver does, after it has asked for a directory.
AGENT = """(echo '{"op": "spool"}'; while sleep 1; do echo; done) | kcluster agent"""


class Guards(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = made(cls, "liveguards")
        cls.node = cls.cluster.control
        cls.cluster.wait_ready()

    def sh(self, script):
        return self.node.exec(["sh", "-c", script]).check().out

    def said_by(self, command):
        done = self.node.exec(["kcluster", command])
        return " ".join((done.out + done.err).split())

    def rules(self):
        return self.sh("iptables-save | grep -e kcluster-virtual-ip -e kcluster-api-hold || true").splitlines()

    def add_node(self, name, pods, address):
        node = {"apiVersion": "v1", "kind": "Node", "metadata": {"name": name}, "spec": {"podCIDRs": [pods]}}
        node["spec"]["podCIDR"] = pods
        node["status"] = {"addresses": [{"type": "InternalIP", "address": address}]}
        self.node.exec(["kubectl", "create", "-f", "-"], json.dumps(node).encode()).check()
        self.addCleanup(self.cluster.kubectl, "delete", "node", name)

    def test_1_firewall_rules_that_were_left_are_named_and_go_with_the_next_change(self):
        self.sh(" && ".join(RULES))
        self.assertRegex(self.said_by("status"), "health: degraded.*a temporary rule is left")
        self.assertIn("a temporary firewall rule was not removed", self.said_by("doctor"))
        self.sh("kcluster certs renew admin.conf --dry-run")
        self.assertEqual(len(self.rules()), len(RULES))
        self.sh("kcluster certs renew admin.conf")
        self.assertEqual(self.rules(), [])

    def test_2_an_agents_files_stay_while_it_runs_and_go_once_it_was_killed(self):
        self.node.push(AGENT.encode(), "/root/agent.sh")
        self.sh("systemd-run --unit=agent sh /root/agent.sh")
        directories = "ls -d /var/cache/kcluster/agent-* /run/kcluster/agent-* 2>/dev/null || true"
        wait("the agent's directories", 60, lambda: len(self.sh(directories).split()) == 2)
        self.sh("kcluster certs renew admin.conf")
        self.assertNotIn("agent-", self.said_by("status"))
        self.sh("systemctl kill --signal=KILL agent")
        wait("the agent to end", 60, lambda: not self.node.exec(["systemctl", "is-active", "agent"]).ok)
        left = self.sh(directories).split()
        self.assertEqual([path in self.said_by("status") for path in left], [True, True])
        self.sh("kcluster certs renew admin.conf")
        self.assertEqual(self.sh(directories), "")

    def test_3_a_node_with_the_broadcast_address_stops_no_other_route(self):
        segment = self.node.address.rpartition(".")[0]
        self.add_node("a-bad", "10.244.200.0/24", f"{segment}.255")
        self.add_node("b-good", "10.244.201.0/24", f"{segment}.99")
        done = self.node.exec(["kcluster", "pod-network", "sync"]).check()
        self.assertIn("node a-bad: cannot set the route", done.err)
        self.assertIn(f"via {segment}.99", self.sh("ip route show 10.244.201.0/24"))

    def test_4_a_worker_with_the_control_planes_address_is_removed_without_its_etcd_member(self):
        self.add_node("twin", "10.244.202.0/24", self.node.address)
        self.sh("kcluster node remove twin")
        self.assertIn(self.node.name, self.sh("kcluster etcd members"))
        self.assertNotIn("twin", self.cluster.read("get", "nodes"))

    def test_5_reset_removes_such_rules_too(self):
        self.sh(" && ".join(RULES) + " && kcluster reset --force")
        self.assertEqual(self.rules(), [])
