"""Machines as people have them on day one, and `kcluster check` against faults on real nodes."""

import json
import re
import signal
import subprocess
import unittest
from dataclasses import dataclass

from kclab import web
from kclab.cluster import configured
from kclab.settings import CONTROL, CONTROL_PLANES, GATEWAY, KUBERNETES
from kclab.shell import run, wait
from kclab.systems import System
from live.changes import kcluster, result, sh
from live.clusters import booted, own_lab
from live.ssh_site import APPLY, FILE, VIRTUAL_IP, Site
from live.strike import strike

WORKER, OTHER = "cka-worker1", "cka-worker2"
NAT_ADDRESS = "10.0.2.15"
# As VirtualBox has it: every machine has the same address on the interface of its default route.
NAT_INTERFACE = f"""
ip link add nat type veth peer name nat-peer; ip link set nat up; ip link set nat-peer up
ip address add {NAT_ADDRESS}/24 dev nat; ip route replace default via 10.0.2.2
printf '127.0.0.1 localhost\\n127.0.1.1 %s\\n' "$(hostname)" >/etc/hosts
"""
PROXY = ["env", "https_proxy=http://127.0.0.1:9", "no_proxy=localhost,127.0.0.1"]
KUBECTL = "export KUBECONFIG=/etc/kubernetes/admin.conf; "
FLAGS = "/var/lib/kubelet/kubeadm-flags.env"
MANIFEST = "/etc/kubernetes/manifests/kube-apiserver.yaml"
SERVER = ["pgrep", "-ax", "kube-apiserver"]
STOP_SYNC = "systemctl stop kcluster-pod-network.service; "
ACCEPT = "iptables -D FORWARD -s 10.244.0.0/16 -j ACCEPT; iptables -D FORWARD -d 10.244.0.0/16 -j ACCEPT; "
START_SYNC = "systemctl start kcluster-pod-network.service"
TO_STREAMING_SERVER = "-i lo -p tcp --syn --dport 32768:60999 -j REJECT"
ABSENT_SERVICE = {"namespace": "default", "name": "gone"}
WEBHOOK = {
    "apiVersion": "admissionregistration.k8s.io/v1",
    "kind": "ValidatingWebhookConfiguration",
    "metadata": {"name": "policy"},
    "webhooks": [
        {
            "name": "policy.example.org",
            "admissionReviewVersions": ["v1"],
            "sideEffects": "None",
            "clientConfig": {"service": ABSENT_SERVICE},
            "rules": [{"apiGroups": ["*"], "apiVersions": ["*"], "operations": ["DELETE"], "resources": ["roles"]}],
        }
    ],
}
AGGREGATED_API = {
    "apiVersion": "apiregistration.k8s.io/v1",
    "kind": "APIService",
    "metadata": {"name": "v1.example.org"},
    "spec": {
        "group": "example.org",
        "version": "v1",
        "groupPriorityMinimum": 100,
        "versionPriority": 100,
        "service": ABSENT_SERVICE,
        "insecureSkipTLSVerify": True,
    },
}


@dataclass(frozen=True)
class Fault:
    node: str
    script: str
    says: str
    clean_up: str = "true"  # after the remedy has worked
    cause: str = ""  # of doctor on the control plane, if it needs no pod to be found; status then fails, too


def create(item):
    return f"{KUBECTL}echo '{json.dumps(item)}' | kubectl create -f -"


def webhook_at(url):
    return {**WEBHOOK, "webhooks": [{**WEBHOOK["webhooks"][0], "clientConfig": {"url": url}}]}


FAULTS = {
    "forward_policy": Fault(
        WORKER,
        f"{STOP_SYNC}iptables -S FORWARD | sed -n '/kcluster/s/^-A/-D/p' | xargs -L1 iptables",
        r"drops the traffic of pods \(-P FORWARD DROP\)",
        ACCEPT + START_SYNC,
    ),
    "forward_rule_that_rejects_tcp": Fault(
        OTHER,
        "iptables -I FORWARD -i eth0 -p tcp -j REJECT",
        r"drops the traffic of pods \(-A FORWARD -i eth0 -p tcp -j REJECT",
        ACCEPT + "iptables -D FORWARD -i eth0 -p tcp -j REJECT",
    ),
    "nftables_forward_policy": Fault(
        OTHER,
        "nft 'add table inet own; add chain inet own through { type filter hook forward priority 0; policy drop; }'",
        r"drops the traffic of pods \(nftables chain inet own through, policy drop\)",
        "nft delete table inet own",
    ),
    "ip_forward": Fault(WORKER, "sysctl net.ipv4.conf.eth0.forwarding=0", "IP forwarding is disabled"),
    "missing_route": Fault(WORKER, f"{STOP_SYNC}ip route flush proto 107", "no route to the pods of", START_SYNC),
    "mtu": Fault(
        OTHER,
        "ip link set dev eth0 mtu 1400; systemctl restart kubelet",
        "eth0 has an MTU of 1400, other nodes have 1500",
    ),
    "br_netfilter": Fault(WORKER, "sysctl net.bridge.bridge-nf-call-iptables=0", "bypasses kube-proxy's rules"),
    "hung_kube_proxy": Fault(OTHER, "pkill -STOP -x kube-proxy", f"a new Service does not work on {OTHER}"),
    "kubelet_port": Fault(
        WORKER,
        "iptables -A INPUT -p tcp --dport 10250 -j REJECT --reject-with tcp-reset; ss -K sport = :10250 || true;"
        "systemctl restart kubelet",
        "drops the API server's requests to the kubelet",
        "iptables -D INPUT -p tcp --dport 10250 -j REJECT --reject-with tcp-reset",
        "kubelet-access",
    ),
    "streaming_server": Fault(
        OTHER,
        f"iptables -A INPUT {TO_STREAMING_SERVER}",
        "drops the kubelet's connections to the container runtime",
        f"iptables -D INPUT {TO_STREAMING_SERVER}; iptables -D INPUT -i lo -j ACCEPT",
    ),
    "api_port_for_pods": Fault(
        CONTROL,
        "iptables -A INPUT -i kcluster0 -p tcp --syn --dport 6443 -j DROP",
        "drops requests of pods to the API server",
        "iptables -D INPUT -i kcluster0 -p tcp --syn --dport 6443 -j DROP",
    ),
    "no_coredns": Fault(
        CONTROL,
        f"{KUBECTL}kubectl -n kube-system scale deployment coredns --replicas=0;"
        "kubectl -n kube-system delete pod -l k8s-app=kube-dns --now",
        "CoreDNS is scaled to zero",
    ),
    "webhook": Fault(CONTROL, create(WEBHOOK), "policy, served by default/gone, .* does not exist", cause="webhook"),
    "webhook_at_a_url": Fault(CONTROL, create(webhook_at("https://127.0.0.1:9/")), f"{CONTROL} cannot connect to it"),
    "aggregated_api": Fault(CONTROL, create(AGGREGATED_API), "v1.example.org is not available", cause="aggregated-api"),
}


class Checking(unittest.TestCase):
    def check(self, *words):
        self.site.write()
        done = kcluster(self.site.laptop, "check", "--file", FILE, "--accept-new-host-keys", "-o", "json", *words)
        self.assertTrue(done.out, done.err)
        return json.loads(done.out)

    def assert_passes(self):
        checked = self.check("--timeout=2m")
        self.assertEqual((checked["passed"], checked["findings"]), (True, []))
        return checked

    def find(self, says):
        """A busy machine may add findings of its own in so short a time."""
        findings = self.check("--timeout=3s")["findings"]
        found = [each for each in findings if re.search(says, each["what"])]
        self.assertTrue(found, f"{says}: {findings}")
        return found[0]

    def paste(self, finding, node=None, **placeholders):
        command = re.search("`(.*?)`", finding["remedy"])[1]
        for name, value in placeholders.items():
            command = command.replace(name, value)
        node = node or self.site.lab.node(finding["node"] or CONTROL)
        node.exec(["sh", "-c", KUBECTL + command]).check()

    def assert_refused_behind_a_router(self, node):
        gateway = "192.168.2.1"
        run(["ip", "-netns", node.switch, "address", "add", f"{gateway}/24", "dev", "br0"]).check()
        for other in (each for each in self.site.nodes if each.name in CONTROL_PLANES):
            sh(other, f"ip route add 192.168.2.0/24 via {GATEWAY}")
        sh(node, "ip -4 address flush dev eth0; ip address add 192.168.2.22/24 dev eth0")
        sh(node, f"ip route add 192.168.1.0/24 via {gateway}")
        refused = kcluster(node, *self.site.cluster.join_words())
        sh(node, f"ip -4 address flush dev eth0; ip address add {node.address}/24 dev eth0")
        self.assertRegex(refused.err, f"BridgeSegment.*through the router {gateway}")
        self.assertEqual(refused.code, 2)
        sh(node, "test ! -e /etc/kubernetes/kubelet.conf -a ! -e /etc/kubernetes/pki/ca.crt")

    def addresses(self):
        return {node["name"]: node["address"] for node in result(self.site.nodes[0], "status")["nodes"]}

    def causes(self, node):
        return [each["name"] for each in json.loads(kcluster(node, "doctor", "-o", "json").out)["causes"]]


class DayOne(Checking):
    """Each machine has a NAT interface, a FORWARD policy of DROP, and a proxy that does not respond."""

    @classmethod
    def setUpClass(cls):
        cls.site = Site(own_lab(cls, "livecheck"), (CONTROL, WORKER, OTHER))
        cls.control, cls.worker, cls.other = cls.site.nodes
        cls.cluster = cls.site.cluster
        for node in cls.site.nodes:
            sh(node, f"{NAT_INTERFACE}iptables -P FORWARD DROP")
            cls.cluster.equip(node)

    def leftovers(self):
        return self.cluster.read("-n", "kube-system", "get", "pod,service,job", "-l", "kcluster.dev/check")

    def interrupt_check(self, node, words, name):
        with subprocess.Popen(node.command(["kcluster", "check", *words]), stderr=subprocess.DEVNULL):
            wait("the test pods", 60, lambda: "-server-" in self.leftovers(), 0.1)
            sh(node, f"pkill -{name.value} -f '^kcluster check'")

    def test_1_init_works_behind_the_proxy(self):
        self.control.push(configured(self.control, KUBERNETES), "/root/cluster.yaml")
        self.control.exec([*PROXY, *self.cluster.init_command()], timeout=600).check()

    def test_2_a_machine_behind_a_router_is_refused_before_anything_changes(self):
        self.assert_refused_behind_a_router(self.other)

    def test_3_each_node_has_its_own_address_and_the_cluster_works(self):
        for node in (self.worker, self.other):
            self.cluster.join(node)
        self.assertEqual(self.addresses(), {node.name: node.address for node in self.site.nodes})
        checked = self.assert_passes()
        self.assertEqual({mark for node in checked["nodes"] for mark in node["checks"].values()}, {"passed"})
        self.assertEqual([path["result"] for path in checked["paths"]], ["ok"] * 9)
        self.assertRegex(
            kcluster(self.control, "check").check().out, rf"(?s){CONTROL}( +ok){{7}}\n{WORKER} +ok( +-){{4}} +ok +ok"
        )
        self.assertEqual(self.leftovers(), "")
        for node in (self.control, self.worker):
            self.assertEqual((self.causes(node), kcluster(node, "config", "diff").code), ([], 0))
        self.assertIn("this node is a worker", kcluster(self.worker, "check").err)

    def test_3b_nothing_is_left_where_deleting_pods_is_slow(self):
        slow = webhook_at("https://127.0.0.1:9443/hook")
        rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["DELETE"], "resources": ["pods"]}
        slow["webhooks"][0] |= {"rules": [rule], "failurePolicy": "Ignore", "timeoutSeconds": 1}
        sh(self.control, "iptables -I INPUT -p tcp --dport 9443 -j DROP")
        self.addCleanup(sh, self.control, "iptables -D INPUT -p tcp --dport 9443 -j DROP")
        web.apply(self.cluster, slow)
        self.addCleanup(self.cluster.kubectl, "delete", "validatingwebhookconfiguration", "policy")
        self.assertRegex(kcluster(self.control, "check", "--timeout=1s").out, rf"{WORKER} +ok")
        self.assertEqual(self.leftovers(), "")

    def test_3c_a_kube_proxy_that_is_only_late_is_no_fault(self):
        def resume_after_the_timeout(event):
            if event["subject"] == "kube-proxy to learn of the new Service":
                sh(self.control, "pkill -CONT -x kube-proxy")

        sh(self.control, "pkill -STOP -x kube-proxy")
        self.addCleanup(sh, self.control, "pkill -CONT -x kube-proxy")
        done = strike(self.control, ["kcluster", "check", "--timeout=15s", "--progress=json"], resume_after_the_timeout)
        self.assertEqual(done.code, 0, done.words)

    def test_4_an_interrupted_check_leaves_nothing(self):
        sh(self.other, "pkill -STOP -x kube-proxy")  # so that no check ends by itself
        self.addCleanup(sh, self.other, "pkill -CONT -x kube-proxy")
        self.interrupt_check(self.site.laptop, ["-f", FILE], signal.SIGKILL)
        wait("the agent's clean-up", 60, lambda: not self.leftovers())
        self.other.push(self.control.read("/etc/kubernetes/admin.conf"), "/root/admin.conf")
        self.interrupt_check(self.other, ["--kubeconfig=/root/admin.conf"], signal.SIGINT)
        self.assertEqual(self.leftovers(), "")
        self.interrupt_check(self.other, ["--kubeconfig=/root/admin.conf", "--timeout=5s"], signal.SIGKILL)
        self.assertIn("job", self.leftovers())  # test_7 finds it gone

    def test_5_each_fault_is_named_and_its_remedy_works(self):
        for name, fault in FAULTS.items():
            with self.subTest(name):
                node = self.site.lab.node(fault.node)
                sh(node, fault.script)
                try:
                    finding = self.find(fault.says)
                    if name == "forward_policy":
                        self.assertIn("forward-policy", self.causes(node))
                        self.assertRegex(
                            kcluster(self.control, "check", "--timeout=1s").out, rf"{CONTROL} +ok +timeout +ok\n"
                        )
                    if fault.cause:
                        self.assertIn(fault.cause, self.causes(self.control))
                        status = kcluster(self.control, "status", "--exit-code")
                        self.assertEqual((status.code, "\nproblem: " in status.out), (5, True), status.out)
                    self.paste(finding)
                    self.assert_passes()
                finally:
                    sh(node, fault.clean_up)

    def test_5b_a_webhook_passes_if_its_server_responds(self):
        self.addCleanup(self.cluster.kubectl, "delete", "validatingwebhookconfiguration", "policy")
        web.apply(self.cluster, json.loads(json.dumps(WEBHOOK).replace('"gone"', '"kubernetes"')))
        self.assert_passes()
        wait("status", 60, lambda: result(self.control, "status")["health"]["state"] == "healthy")
        self.cluster.kubectl("delete", "validatingwebhookconfiguration", "policy").check()
        web.apply(self.cluster, webhook_at("https://localhost:6443/hook"))
        self.assert_passes()

    def test_5c_a_pod_that_gets_no_network_is_named_with_the_runtimes_words(self):
        sh(self.other, "mv /opt/cni/bin/host-local /root")
        self.addCleanup(sh, self.other, "mv /root/host-local /opt/cni/bin")
        self.assertEqual(self.find("a pod does not start: .*host-local")["node"], OTHER)

    def test_5d_a_proxy_before_the_kubelets_is_named(self):
        def restarted_by(change):
            before = self.control.exec(SERVER).out
            change()
            wait("a new API server", 120, lambda: self.control.exec(SERVER).out not in ("", before))
            self.cluster.wait_settled()

        restarted_by(lambda: sh(self.control, f"sed -i 's|,192.168.1.0/24||' {MANIFEST}"))
        finding = self.find(f"the kubelet of {WORKER}.*proxyconnect")
        restarted_by(lambda: self.paste(finding))
        self.assert_passes()

    def test_6_nodes_that_share_an_address_are_a_fault_everywhere(self):
        for node in (self.worker, self.other):  # as kubeadm leaves them
            sh(node, f"sed -i 's/--node-ip=[0-9.]*//' {FLAGS}; systemctl restart kubelet")
        wait("the shared address", 60, lambda: list(self.addresses().values()).count(NAT_ADDRESS) == 2)
        wait("status", 60, lambda: "with the address" in kcluster(self.control, "status", "--exit-code").err)
        self.assertIn("shared-address", self.causes(self.control))
        finding = self.find(f"{WORKER}, {OTHER} are all registered with the address {NAT_ADDRESS}")
        self.paste(finding, self.worker, ADDRESS=f"{self.worker.address} --yes")
        self.assertEqual(self.site.apply(), [f"{OTHER}: move the node to {self.other.address}"])

    def test_7_the_cluster_removes_what_a_killed_check_has_left(self):
        wait("the end of its deadline", 180, lambda: not self.leftovers())

    def test_8_apply_moves_a_worker_and_fails_if_the_cluster_does_not_work(self):
        sh(self.other, "ip -4 address flush dev eth0; ip address add 192.168.1.32/24 dev eth0")
        self.site.machines[OTHER]["address"] = "192.168.1.32"
        shown = self.site.run(*APPLY).check()
        moved = rf"changed: {OTHER}: move the node to 192.168.1.32 \(\d+ s\)\n"
        self.assertRegex(shown.out, moved + "check: the cluster works\nthis computer has no kubectl\nnext: kcluster")
        self.assertNotRegex(shown.err, rf"{OTHER}: \[")
        self.assertEqual(self.addresses()[OTHER], "192.168.1.32")
        web.apply(self.cluster, AGGREGATED_API)
        self.addCleanup(self.cluster.kubectl, "delete", "apiservice", "v1.example.org")
        failed = self.site.run(*APPLY)
        self.assertEqual((failed.code, "v1.example.org" in failed.err), (1, True), failed.err)
        self.site.run(*APPLY, "--skip-check").check()

    def test_8b_no_entry_of_the_users_kubeconfigs_changes_its_meaning(self):
        laptop = self.site.laptop
        production = self.control.read("/etc/kubernetes/admin.conf").replace(b"192.168.1.20", b"192.0.2.1")
        laptop.push(production, "/root/prod")
        self.site.write()
        shown = sh(laptop, f"KUBECONFIG=new:prod kcluster {' '.join(APPLY)} --skip-check")
        self.assertIn("context kubernetes-2 in /root/new\n", shown)
        self.assertEqual(laptop.read("/root/prod"), production)
        self.assertNotIn(b"current-context", laptop.read("/root/new"))

    def test_8c_fifty_machines_behind_a_jump_host_with_default_limits(self):
        addresses = [f"192.168.1.{100 + number}" for number in range(50)]
        sh(self.worker, "; ".join(f"ip address add {address}/32 dev eth0" for address in addresses))
        config = f"Host 192.168.1.1??\n ProxyJump ubuntu@{self.control.address}\n ConnectTimeout 120\n"
        self.site.laptop.push(config.encode(), "/root/.ssh/config")
        own = self.site.machines
        self.addCleanup(setattr, self.site, "machines", own)
        self.site.machines = {
            address: {"name": f"m{number}", "address": address, "role": "worker" if number else "control-plane"}
            for number, address in enumerate(addresses)
        }
        self.site.write()
        words = f"kcluster exec -f {FILE} --accept-new-host-keys -- echo reached"
        self.assertEqual(sh(self.site.laptop, f"ulimit -Sn 100; {words}").count("reached"), len(addresses))

    def test_8d_twenty_checks_raise_no_false_alarm(self):
        for _ in range(20):
            self.assertEqual(self.check()["findings"], [])

    def test_9_a_reinstalled_control_plane_is_named_with_its_restore(self):
        sh(self.control, "kcluster reset --force")
        self.assertNotIn("kcluster", sh(self.control, "iptables -S FORWARD"))
        refused = self.site.run(*APPLY)
        self.assertRegex(refused.err, f"(?s){CONTROL}: it has no cluster any more.*etcd restore --file {FILE} BACKUP")
        self.assertEqual(refused.code, 2)


class ThreeControlPlanes(Checking):
    @classmethod
    def setUpClass(cls):
        cls.site = Site(own_lab(cls, "livecheckha"), CONTROL_PLANES)
        cls.site.document["endpoint"] = {"virtualIP": VIRTUAL_IP}
        cls.site.apply()

    def test_1_several_holders_of_the_virtual_ip_are_a_fault_everywhere(self):
        self.assertEqual(self.assert_passes()["cluster"]["virtualIP"], "passed")
        for node in self.site.nodes:
            sh(node, "iptables -I INPUT -p 112 -j DROP")
        wait("three holders", 30, lambda: len(self.site.holders()) == 3)
        self.assertIn("cluster health: degraded", kcluster(self.site.laptop, "status", "-f", FILE).out)
        self.assertIn("virtual-ip-conflict", self.causes(self.site.nodes[0]))
        self.assertIn("3 machines hold the virtual IP", self.site.run(*APPLY).err)
        finding = self.find("a firewall drops VRRP")
        for node in self.site.nodes:
            self.paste(finding, node)
        self.assert_passes()

    def test_2_advertisements_that_crossed_a_router_are_ignored(self):
        (holder,) = self.site.holders()
        for node in self.site.nodes:
            self.assertEqual(sh(node, "grep -c 'min_ttl 255' /var/lib/kcluster/keepalived.conf"), "2\n")
        backup = next(node for node in self.site.nodes if node.name != holder)
        lower_ttl = "add table netdev ttl; add chain netdev ttl in { type filter hook ingress device eth0 priority 0; }"
        backup.exec(["nft", f"{lower_ttl}; add rule netdev ttl in ip protocol 112 ip ttl set 254"]).check()
        self.addCleanup(wait, "one holder", 30, lambda: len(self.site.holders()) == 1)
        self.addCleanup(sh, backup, "nft delete table netdev ttl")
        wait("the backup to hear nobody", 30, lambda: backup.name in self.site.holders())

    def test_2b_a_control_plane_with_a_nat_interface_joins_by_hand(self):
        node = booted(self.site.lab, OTHER, system=System(ssh=True))
        sh(node, f"{NAT_INTERFACE}apt-get install -y --no-install-recommends keepalived")
        self.site.cluster.equip(node)
        self.assert_refused_behind_a_router(node)
        kcluster(node, "reset", "--force").check()
        kcluster(node, *self.site.cluster.join_words("--control-plane")).check()
        self.assertEqual(self.addresses()[OTHER], node.address)
        sh(node, f"grep -e --advertise-address={node.address} {MANIFEST}")
        kcluster(node, "reset", "--force").check()
        self.site.cluster.kubectl("delete", "node", OTHER, "--ignore-not-found").check()

    def test_3_a_dead_control_plane_is_removed_before_its_replacement_joins(self):
        dead = self.site.nodes[2]
        dead.kill()
        del self.site.machines[dead.name]
        new = self.site.add(WORKER)
        self.site.machines[new.name]["role"] = "control-plane"
        ready = ["get", "node", dead.name, "-o", "jsonpath={.status.conditions[?(@.type=='Ready')].status}"]
        wait("its Node to be unknown", 180, lambda: self.site.cluster.kubectl(*ready).out == "Unknown")
        self.assertIn("add --prune", self.site.run(*APPLY).err)
        steps = [step for step in self.site.apply("--prune") if "remove" in step or "join" in step]
        self.assertEqual([step.split(":")[0] for step in steps], [dead.name, new.name])
