"""The built-in network's firewall through a cluster's life. Journey has a new cluster with the default."""

import json
import re

import yaml

from kclab import web
from kclab.cluster import configured
from kclab.parts.images import FIREWALL_TAG
from kclab.settings import CONTROL, KUBERNETES, WORKERS
from kclab.shell import wait
from live.changes import kcluster, result, sh
from live.clusters import booted, own_lab, unmade
from live.every_key_test import SiteWithProxyMode
from live.internet import Internet
from live.life import Life
from live.network_move_test import OnTheBuiltinNetwork
from live.one_machine_test import RANGES
from live.policies import ONLY_APP, Policies, bring_firewall
from live.ssh_site import FILE

WORKER, LATE_WORKER = WORKERS
DAEMON_SET = ("--namespace=kube-system", "daemonset/kcluster-firewall")
RULES = "iptables-save; ip6tables-save; ls /etc/systemd/system"
OURS = "KUBE-ROUTER|KUBE-NWPLCY|KUBE-POD-FW|kcluster-firewall"


class WithFirewall(Policies, Life):
    def containers(self):
        return self.cluster.read("get", "pods", "-o", "jsonpath={..containerID}")

    def await_firewall(self):
        self.cluster.kubectl("rollout", "status", "--timeout=3m", *DAEMON_SET).check()

    def has_rules(self, node):
        return bool(re.search(OURS, sh(node, RULES)))

    def reboot(self, node):
        node.kill()
        node.up()


class Firewall(WithFirewall):
    """With a file, VXLAN, the API balancer and kube-proxy's nftables mode. Each step goes on from the one before."""

    @classmethod
    def setUpClass(cls):
        cls.site = site = SiteWithProxyMode(own_lab(cls, "livefirewall"), (CONTROL, WORKER))
        cls.cluster, (cls.control, cls.worker) = site.cluster, site.nodes
        cls.internet = Internet(cls.addClassCleanup, site.lab, site.nodes)
        cls.internet.publish_firewall()
        for node in site.nodes:
            sh(node, "systemctl restart containerd; apt-get install -y --no-install-recommends haproxy")
        site.mode, site.settings = "nftables", "controlPlaneEndpoint: 127.0.0.1:7445"
        site.document["podNetwork"] = "vxlan"
        site.apply("--skip-check")
        site.declines_firewall = False

    def printed_key(self):
        return next(yaml.safe_load_all(sh(self.control, "kcluster config print machines")))["networkPolicies"]

    def set_image(self, image):
        self.cluster.kubectl("set", "image", *DAEMON_SET, f"kube-router={image}").check()
        self.cluster.kubectl("delete", "pods", DAEMON_SET[0], "--selector=k8s-app=kcluster-firewall").check()

    def test_1_a_running_cluster_stays_as_it_is_without_the_key(self):
        self.start_pods_and_policy()
        self.assertEqual((self.site.apply("--dry-run"), self.printed_key()), ([], False))
        self.assertRegex(sh(self.control, "kcluster status"), r"does not enforce .* `networkPolicies: true`")
        self.assertTrue(self.reaches("other", "db"))

    def test_2_an_image_that_cannot_be_pulled_changes_nothing(self):
        self.site.document["networkPolicies"] = True
        with self.internet.switched_off():
            self.assertRegex(self.site.refused(), "(?s)kube-router.*`networkPolicies: false`")
        self.assertFalse(self.cluster.kubectl("get", *DAEMON_SET).ok)

    def test_3_the_key_adds_it_and_restarts_no_pod(self):
        before = self.containers()
        plan = self.site.apply()
        self.assertIn(f"{CONTROL}: add the firewall; these NetworkPolicies begin to apply: default/only-app", plan)
        self.assert_policy_holds()
        self.assertEqual((self.containers(), self.printed_key()), (before, True))
        self.assertNotIn("NetworkPolic", sh(self.control, "kcluster status --exit-code"))
        del self.site.document["networkPolicies"]
        self.assertEqual(self.site.apply("--dry-run"), [])

    def test_4_a_node_reaches_another_nodes_pod_through_the_tunnel(self):
        """As the API server reaches a webhook."""
        self.assertIn("other saw", web.ask_from(self.control, web.addresses(self.cluster, "other")[0]))

    def test_5_while_it_is_down_what_served_goes_on_and_no_pod_is_open(self):
        self.set_image("kclab.local/absent:1")
        self.addCleanup(self.await_firewall)
        self.addCleanup(self.set_image, FIREWALL_TAG)
        says = rf"(?s)kcluster-firewall-\w+\s+on\s+{WORKER}\s+fails.*are\s+cut\s+off"
        wait("status to say so", 90, lambda: re.search(says, kcluster(self.control, "status").out), 1)
        self.assertEqual(kcluster(self.control, "status", "--exit-code").code, 5)
        for node in self.site.nodes:
            self.assertRegex(kcluster(node, "doctor").out, "firewall is down")
        self.assert_policy_holds()

        before = self.containers().split()
        self.reboot(self.worker)

        def pods_run_again():
            restarted = len(set(self.containers().split()) - set(before)) >= 2
            return restarted and all(web.addresses(self.cluster, name) for name in ("db", "other"))

        wait("the worker's pods", 180, pods_run_again, 1)
        self.assertIn("db saw", web.ask_from(self.worker, web.addresses(self.cluster, "db")[0]))
        self.cluster.kubectl("exec", "other", "--", "/web", "get", "127.0.0.1", str(web.PORT)).check()
        self.assertFalse(self.reaches("other", "db"))
        self.doCleanups()
        self.assert_policy_holds()

    def test_6_apply_brings_a_deleted_daemon_set_back_and_a_late_node_gets_it(self):
        self.cluster.kubectl("delete", *DAEMON_SET).check()
        self.assertIn("is gone from all nodes", kcluster(self.control, "status").out)
        self.site.nodes.append(late := self.site.add(LATE_WORKER))
        self.internet.introduce(late)
        sh(late, "systemctl restart containerd; apt-get install -y --no-install-recommends haproxy")
        self.assertIn(f"{CONTROL}: create the firewall's DaemonSet again", self.site.apply())
        self.assertIn("kcluster-firewall-guard", sh(late, "iptables-save -t mangle"))
        self.assert_policy_holds()

    def test_7_false_removes_it_also_from_a_worker_that_is_off(self):
        late = self.site.nodes[-1]
        late.kill()
        before = self.containers()
        self.site.document["networkPolicies"] = False
        self.site.run("apply", "--file", FILE, "--yes", "--skip-check", "--on-purpose")
        self.assertEqual([self.has_rules(node) for node in (self.control, self.worker)], [False, False])
        self.assertTrue(self.reaches("other", "db"))
        self.assertEqual(self.containers(), before)
        late.up()
        wait("the worker to follow", 120, lambda: not self.has_rules(late), 1)
        self.cluster.wait_ready()
        self.assertEqual(self.site.apply(), [])


class FirewallToCalico(WithFirewall, OnTheBuiltinNetwork):
    def test_the_move_removes_the_firewall(self):
        self.boot("livefirewalltocalico")
        self.site.declines_firewall = False
        bring_firewall(*self.site.nodes)
        self.site.apply()
        self.assertEqual([self.has_rules(node) for node in self.site.nodes], [True, True])
        self.site.document["podNetwork"] = "calico.yaml"
        self.site.apply("--skip-check")
        self.assertEqual([self.has_rules(node) for node in self.site.nodes], [False, False])
        self.assertNotIn("kcluster-firewall", self.cluster.read("get", "-A", "daemonsets,clusterroles"))
        self.assertNotIn("kcluster/firewall", json.dumps(self.cluster.objects("nodes")))


class FirewallByHand(WithFirewall):
    """With the bridge, in a dual-stack cluster whose worker has no IPv6 address."""

    @classmethod
    def setUpClass(cls):
        cls.cluster = unmade(cls, "livefirewallbyhand")
        cls.cluster.declines_firewall = False
        cls.control, cls.worker = cls.cluster.control, booted(cls.cluster.lab, WORKER)
        for node in (cls.control, cls.worker):
            sh(node, "sysctl net.ipv6.conf.all.forwarding=1")
        sh(cls.control, "ip address add fd00:1::20/64 dev eth0 nodad")
        both = f"kubeletExtraArgs: [{{name: node-ip, value: '{cls.control.address},fd00:1::20'}}]"
        config = configured(cls.control, KUBERNETES).decode().replace("podSubnet: 10.244.0.0/16", RANGES)
        cls.control.push(
            config.replace("nodeRegistration:", f"nodeRegistration:\n  {both}").encode(), "/root/cluster.yaml"
        )

    def paste_remedy(self, said):
        return self.control.exec(["sh", "-c", re.search("`(kcluster init phase [^`]*)`", said)[1]])

    def test_1_without_its_image_init_warns_and_its_remedy_adds_the_firewall(self):
        said = self.control.exec(self.cluster.init_command(), timeout=600).check().err
        self.assertIn("the cluster will not enforce NetworkPolicies", said)
        self.cluster.join(self.worker)
        self.start_pods_and_policy()
        self.assertIn("lacks the firewall's image", self.paste_remedy(said).err)
        bring_firewall(self.control, self.worker)
        self.assertIn("begin to apply: default/only-app", self.paste_remedy(said).check().err)
        self.await_firewall()
        self.assert_policy_holds()
        wait("the worker to follow", 30, lambda: "kcluster-firewall-guard" in sh(self.worker, RULES), 1)
        sh(self.worker, "systemctl is-enabled kcluster-firewall-guard")

    def test_2_ipv6_is_filtered_where_the_node_has_such_an_address(self):
        (warning,) = (each for each in result(self.control, "status")["warnings"] if "NetworkPolic" in each)
        self.assertIn(f"NetworkPolicies do not apply to IPv6 on {WORKER}, because", warning)
        address = web.serve(self.cluster, "near", self.control)[1]
        wait("an answer over IPv6", 30, lambda: web.ask(self.cluster, "app", address), 0.5)
        closed = {"metadata": {"name": "closed"}, "spec": {"podSelector": {"matchLabels": {"role": "near"}}}}
        web.apply(self.cluster, ONLY_APP | closed)
        self.cluster.kubectl("label", "pod", "near", "role=near").check()
        wait("a denied connection", 30, lambda: not web.ask(self.cluster, "app", address), 0.5)

    def test_3_it_repairs_rules_that_were_flushed(self):
        sh(self.worker, "iptables -F; iptables -X")
        wait("its rules", 180, lambda: "kcluster-vxlan" in sh(self.worker, "iptables-save"), 2)
        self.assert_policy_holds()

    def test_4_the_flag_removes_it_from_all_nodes(self):
        sh(self.control, "kcluster init phase pod-network --pod-network bridge --network-policies=false")
        wait("the nodes to follow", 90, lambda: not any(map(self.has_rules, (self.control, self.worker))), 1)
        self.assertTrue(self.reaches("other", "db"))

    def test_5_reset_leaves_nothing_of_it(self):
        self.paste_remedy(sh(self.control, "kcluster status")).check()
        self.await_firewall()
        self.assert_policy_holds()
        self.assertNotIn("ipset", sh(self.worker, "kcluster reset --force --clean-network"))
        self.assertFalse(self.has_rules(self.worker))
