"""What a bad Node and an interrupted command can do to a real control plane, with its kernel, iptables and etcd."""

import json
import unittest

import real_servers
from kclab.settings import CONTROL
from kclab.shell import wait
from live.changes import result, sh
from live.clusters import made, own_lab
from live.protected_site import PREFIX, ProtectedSite
from live.ssh_site import APPLY

VIRTUAL = "-m comment --comment kcluster-virtual-ip"
TRACKED = f"-p tcp -m conntrack --ctstate DNAT --ctorigdst 192.0.2.1 --ctorigdstport 6443 {VIRTUAL}"
RULES = (
    f"iptables -t raw -I PREROUTING -d 192.0.2.1 -p tcp --syn --dport 6443 {VIRTUAL} -j DROP",
    f"iptables -I FORWARD {TRACKED} -j ACCEPT",
    f"iptables -t nat -I POSTROUTING {TRACKED} -j MASQUERADE",
    f"iptables -t nat -I OUTPUT -d 192.0.2.1 -p tcp --dport 6443 {VIRTUAL} -j DNAT --to-destination 192.0.2.2:6443",
    "iptables -I INPUT ! -i lo -p tcp --syn --dport 6444 -m comment --comment kcluster-api-hold -j DROP",
)
DROP_IN = "/etc/systemd/system/kcluster-etcd-backup.service.d/swap.conf"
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

    def test_1b_a_rule_stays_on_record_while_another_program_holds_the_xtables_lock(self):
        self.sh("mkdir /root/legacy; cd /root/legacy; ln -s /usr/sbin/xtables-legacy-multi iptables")
        self.sh("cp -P /root/legacy/iptables /root/legacy/iptables-save")
        legacy = "PATH=/root/legacy:$PATH"
        self.sh(f"{legacy} {RULES[-1]}")
        held = self.sh(f"{legacy} flock /run/xtables.lock kcluster certs renew admin.conf 2>&1")
        self.assertIn("cannot remove the firewall rule", held)
        self.assertIn("a temporary rule is left", self.sh(f"{legacy} kcluster status"))
        self.assertIn("removed the firewall rule", self.sh(f"{legacy} kcluster certs renew admin.conf 2>&1"))
        self.assertNotIn("kcluster-api-hold", self.sh("/root/legacy/iptables-save"))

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

    def test_4b_a_restores_question_says_what_a_passphrase_and_a_public_key_prove(self):
        self.sh("cd /root; umask 077; echo a long passphrase >passphrase; openssl genpkey -algorithm X25519 >private")
        self.sh("cd /root; openssl pkey -in private -pubout >public")
        passphrase = "--passphrase-fd=3 3<passphrase"
        for name, writes, reads, says in (
            ("first", f"--encrypt {passphrase}", passphrase, "encrypted with your passphrase"),
            ("second", "--public-key=public", "--key-file=private", "anybody who has that key"),
        ):
            self.sh(f"cd /root; kcluster etcd backup {name} {writes}")
            asked = self.sh(f"cd /root; echo n | kcluster etcd restore {name} {reads} 2>&1 || true")
            self.assertRegex(asked, f"(?s){says}.*aborted")

    def test_5_reset_removes_such_rules_too(self):
        self.sh(" && ".join(RULES))
        forecast = self.sh("kcluster reset --dry-run 2>&1")
        self.assertEqual((forecast.count("would remove the firewall"), "cannot be" in forecast), (len(RULES), False))
        self.sh("kcluster reset --force")
        self.assertEqual(self.rules(), [])


@real_servers.required
class GuardsOverSsh(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.site = ProtectedSite(own_lab(cls, "liveguardssh"), (CONTROL, "cka-worker1", "cka-worker2"))
        cls.control, cls.worker, cls.other = cls.site.nodes
        cls.site.settings = f"controlPlaneEndpoint: {cls.control.address}:6443"
        cls.site.protect(cls.enterClassContext)
        cls.site.apply()

    def test_1_a_plain_object_in_the_place_of_the_timers_upload_fails_the_run(self):
        sh(self.control, "kcluster etcd backup /root/plain.tar")
        self.site.store.write(f"{PREFIX}/swapped.tar.sealed", self.control.read("/root/plain.tar"))
        note = json.dumps({"file": f"s3://{real_servers.BUCKET}/{PREFIX}/swapped.tar.sealed"})
        self.control.push(note.encode(), "/root/note.json")
        self.control.push(b"[Service]\nExecStartPost=cp /root/note.json /var/lib/kcluster/last-backup.json\n", DROP_IN)
        sh(self.control, "systemctl daemon-reload; touch /var/lib/kcluster/backup-due")
        self.addCleanup(sh, self.control, f"rm {DROP_IN}; systemctl daemon-reload")
        self.assertIn("it is not what the timer has uploaded", self.site.refused("--skip-check"))

    def test_2_an_address_that_only_a_kubelet_has_named_gets_no_login_with_a_new_host_key(self):
        self.site.cluster.kubectl("delete", "configmap", "-n", "kube-system", "kcluster-machines").check()
        sh(self.site.laptop, f"ssh-keygen -R {self.other.address}")
        del self.site.machines[self.other.name]
        self.assertIn("not reset", self.site.run(*APPLY, "--prune", "--skip-check").check().err)
        self.assertFalse(self.site.laptop.exec(["ssh-keygen", "-F", self.other.address]).ok)
        self.site.destroy(self.other.name)

    def test_3_a_worker_that_was_reinstalled_as_a_control_plane_keeps_its_new_etcd_member(self):
        self.site.destroy(self.worker.name)
        heir = self.site.reinstall("cka-control2", self.site.machines.pop(self.worker.name)["address"])
        self.assertIn("no reset, because cka-control2 has its address now", "\n".join(self.site.apply("--prune")))
        status = result(self.control, "status")
        self.assertCountEqual([each["name"] for each in status["etcd"]["members"]], [CONTROL, heir.name])
        self.assertEqual({each["name"]: each["ready"] for each in status["nodes"]}, {CONTROL: True, heir.name: True})
