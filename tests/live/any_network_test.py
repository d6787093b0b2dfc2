"""The API balancer and the VXLAN network, on machines that share no segment."""

import json
import re
import shlex
import time
import unittest

from kclab import web
from kclab.cluster import Cluster, configured
from kclab.parts.chosen import CURRENT, PREVIOUS
from kclab.seed import bring_etcd_step, bring_images, bring_programs
from kclab.settings import CONTROL, CONTROL_PLANES
from kclab.shell import wait
from live.changes import kcluster, result, sh
from live.clusters import own_lab
from live.guide import Guide
from live.maintenance_test import LivedInCluster
from live.protected_site import FROM_FILE, RESTORE
from live.routed_site import FAR_MTU, RoutedSite, public
from live.ssh_site import APPLY, FILE
from live.tenants import WORKERS, Tenants, raise_version
from live.traffic import assert_no_failure

BALANCER = "127.0.0.1:7445"
NEAR_WORKER, FAR_WORKER = WORKERS
TUNNEL_OVERHEAD = 50


def balanced_servers(node):
    return json.loads(node.read("/var/lib/kcluster/api-balancer.json"))["servers"]


def proxy_server(cluster):
    config = cluster.kubectl("-n", "kube-system", "get", "cm", "kube-proxy", "-o", "yaml").check().out
    return re.search(r"server: https://([\d.:]+)", config)[1]


def renewed_since(moment, cluster):
    leases = cluster.objects("leases", "-n", "kube-node-lease")
    return {each["metadata"]["name"] for each in leases if each["spec"]["renewTime"] > moment}


class GrowingAcrossSubnets(unittest.TestCase):
    """One control plane with the bridge and without an endpoint becomes a cluster that needs neither."""

    @classmethod
    def setUpClass(cls):
        cls.site = RoutedSite(own_lab(cls, "livegrow"), (CONTROL, NEAR_WORKER), CURRENT)
        cls.control, cls.near = cls.site.nodes
        cls.cluster = cls.site.cluster
        cls.site.document["podNetwork"] = "bridge"

    def assert_passes_the_check(self):
        self.assertTrue(self.site.drive("check", *FROM_FILE)["complete"])

    def test_01_the_user_behind_nat_gets_an_address_that_works(self):
        self.site.apply("--skip-check")
        status = result(self.site.laptop, "status")
        self.assertEqual(len(status["nodes"]), 2)
        self.assertIn(f"https://{public(self.control.address)}:6443", sh(self.site.laptop, "cat /root/.kube/config"))

    def test_02_where_the_bridge_is_dropped_or_refused_the_tunnel_is_named(self):
        self.assertIn("`podNetwork: vxlan`", self.site.run("check", *FROM_FILE, "--timeout=3s").err)
        self.site.add(FAR_WORKER)
        self.assertRegex(self.site.refused(), f"(?s){FAR_WORKER}: the bridge network needs .*`podNetwork: vxlan`")

    def test_03_a_blocked_tunnel_port_is_named_before_anything_changes(self):
        self.site.document["podNetwork"] = "vxlan"
        with self.site.dropping("ip saddr 192.168.2.0/24 udp dport 4789"):
            self.assertIn(f"{CONTROL}: its UDP port 4789 receives nothing from {FAR_WORKER},", self.site.refused())
        self.assertNotIn("vxlan", sh(self.control, "ip link") + self.cluster.read("get", "cm", "-A", "-oyaml"))

    def assert_old_pod_gets_the_tunnels_mtu(self):
        """Also from the service alone, as after a move by hand. The bridge drops what is too large for a pod's link."""
        inside = f"nsenter -n -t {sh(self.near, 'pgrep -x web').strip()}"
        web.serve(self.cluster, "new", self.near)
        (address,) = web.addresses(self.cluster, "new")
        large_ping = ["sh", "-c", f"{inside} ping -c 1 -W 2 -M dont -s 4000 {address}"]
        self.near.exec(large_ping).check()
        link = re.search(r"eth0@if(\d+)", sh(self.near, f"{inside} ip link show eth0"))[1]
        sh(self.near, "systemctl stop kcluster-pod-network")
        sh(self.near, f"{inside} ip link set eth0 mtu 1500; ip link set dev if{link} mtu 1500")
        self.assertFalse(self.near.exec(large_ping).ok)
        sh(self.near, "systemctl start kcluster-pod-network")
        wait("the old pod's MTU", 60, lambda: self.near.exec(large_ping).ok, 1)
        self.cluster.kubectl("delete", "pod", "new").check()
        wait("the new pod's end", 60, lambda: len(sh(self.near, "pgrep -x web").split()) == 1, 1)

    def test_04_the_running_cluster_moves_to_the_tunnel_and_keeps_its_pods(self):
        pods = self.site.run_workload(self.near)
        self.assertIn(f"{CONTROL}: change the pod network to vxlan", self.site.apply())
        self.assertEqual(sh(self.near, "pgrep -x web"), pods)
        self.assert_old_pod_gets_the_tunnels_mtu()
        self.assertEqual(self.site.apply("--dry-run"), [])
        self.site.document["podNetwork"] = "bridge"
        self.assertIn("set `podNetwork: vxlan`", self.site.refused("--dry-run"))
        self.site.document["podNetwork"] = "vxlan"

    def test_05_each_route_has_the_smaller_mtu_of_its_two_ends(self):
        far = self.site.lab.node(FAR_WORKER)
        routes = sh(self.near, "ip route show proto 107")
        self.assertCountEqual(map(int, re.findall(r"mtu (\d+)", routes)), [1450, FAR_MTU - TUNNEL_OVERHEAD])
        self.site.run_workload(far)
        self.assertIn(f"mtu {FAR_MTU - TUNNEL_OVERHEAD} ", sh(far, "ip link show kcluster0"))
        (address,) = web.addresses(self.cluster, f"web-{FAR_WORKER}")
        (source,) = web.addresses(self.cluster, f"web-{NEAR_WORKER}")
        self.assertIn(f"saw {source}", web.ask(self.cluster, f"web-{NEAR_WORKER}", address))
        sh(self.near, f"nsenter -n -t $(pgrep -x web) ping -c 1 -W 10 -M dont -s 4000 {address}")

    def test_06_the_tunnel_takes_no_packet_from_outsiders_or_pods(self):
        def send(address):
            return ["bash", "-c", f"printf '\\x08%063d' 0 >/dev/udp/{address}/4789"]

        def dropped(node):
            return sum(map(int, re.findall(r"packets (\d+)", sh(node, "nft list table ip kcluster-vxlan"))))

        before = dropped(self.near)
        self.site.on_router(*send(self.near.address))
        for address in (self.near.address, self.control.address):
            sh(self.near, f"nsenter -n -t $(pgrep -x web) {shlex.join(send(address))}")
        self.assertEqual(dropped(self.near), before + 3)

    def test_07_a_tunnel_that_was_deleted_or_lost_its_filter_is_repaired(self):
        sh(self.near, "ip link delete kcluster-vxlan")
        sh(self.control, "nft delete table ip kcluster-vxlan")
        wait("the filter", 60, lambda: "kcluster-vxlan" in sh(self.control, "nft list tables"), 1)
        self.assert_passes_the_check()

    def test_07b_check_names_a_tunnel_port_that_was_closed_later(self):
        with self.site.dropping("udp dport 4789"):
            done = self.site.run("check", *FROM_FILE, "--timeout=3s")
        self.assertFalse(done.ok)
        self.assertIn("open UDP port 4789 between the nodes", done.err)

    def test_08_by_hand_kube_proxy_moves_to_the_balancer_only_when_all_nodes_have_one(self):
        move = ("reconfigure", "endpoint", "--api-balancer")
        self.assertIn("apt-get install -y haproxy", kcluster(self.control, *move).err)
        for node in (self.control, self.near):
            sh(node, "apt-get install -y haproxy")
        self.assertIn("on the control planes first", kcluster(self.near, *move).err)
        for words in (move, ("api-balancer", "install", self.control.address)):
            kcluster(self.control, *words, "--dry-run").check()
        self.assertNotIn(
            "api-balancer", sh(self.control, "systemctl list-unit-files 'kcluster*'; ls /var/lib/kcluster")
        )
        self.assertIn(f"{NEAR_WORKER}, {FAR_WORKER}, then once more", kcluster(self.control, *move).check().err)
        kcluster(self.near, *move).check()
        self.assertEqual(proxy_server(self.cluster), f"{self.control.address}:6443")

    def test_09_apply_finishes_that_move(self):
        self.assertIn(f"{FAR_WORKER}: use the endpoint {BALANCER}", self.site.apply())
        self.assertEqual(proxy_server(self.cluster), BALANCER)
        self.assertEqual(self.site.apply("--dry-run"), [])
        self.assertIn(
            f"server: https://{self.control.address}:6443", sh(self.control, "kcluster kubeconfig user --client-name=a")
        )

    def test_10_a_stopped_balancer_is_named(self):
        sh(self.near, "systemctl stop kcluster-api-balancer")
        self.assertIn("API balancer is not running", kcluster(self.near, "doctor").out)
        self.assertFalse(kcluster(self.near, "status", "--exit-code").ok)
        sh(self.near, "systemctl enable --now kcluster-api-balancer")
        self.assertEqual(result(self.near, "status")["apiBalancer"]["servers"], [f"{self.control.address}:6443"])

    def test_11_a_reset_leaves_neither_and_the_join_command_brings_both_back(self):
        kcluster(self.control, "node", "remove", NEAR_WORKER, "--force").check()
        kcluster(self.near, "reset", "--force").check()
        left = sh(self.near, "ip link; nft list tables; ss -ltn; systemctl list-unit-files")
        self.assertNotRegex(left, "vxlan|:7445|api-balancer")
        self.near.push(configured(self.near, CURRENT), "/root/own.yaml")
        trial = sh(self.near, "kcluster init --config /root/own.yaml --api-balancer --pod-network vxlan --dry-run")
        self.assertRegex(trial, "(?s)haproxy.cfg.*kcluster-vxlan|kcluster-vxlan.*haproxy.cfg")
        line = sh(self.control, "kcluster join-command").strip()
        self.assertIn(f"join {self.control.address}:6443 ", line)
        sh(self.near, f"{line} --ignore-preflight-errors=SystemVerification")
        self.assertIn(BALANCER, sh(self.near, "cat /etc/kubernetes/kubelet.conf"))
        self.assert_passes_the_check()

    def test_12_the_workers_follow_a_restore_onto_another_address(self):
        self.site.drive("etcd", "backup", "/root/all.tar", "--no-encrypt", *FROM_FILE)
        self.site.destroy(CONTROL)
        type(self).control = self.site.nodes[0] = self.site.reinstall(CONTROL, "192.168.2.20")
        self.site.drive(*RESTORE, "/root/all.tar")
        self.assertEqual(balanced_servers(self.near), ["192.168.2.20:6443"])
        self.assertEqual(len(result(self.site.laptop, "status")["nodes"]), 3)

    def test_13_the_cluster_moves_back_to_one_address(self):
        address = f"{self.control.address}:6443"
        self.assertIn("kube-proxy uses it", kcluster(self.near, "reconfigure", "endpoint", address).check().err)
        for node in self.site.named("control-plane") + self.site.named("worker"):
            kcluster(node, "reconfigure", "endpoint", address).check()
            self.assertNotIn(":7445", sh(node, "ss -ltn"))
        self.assert_passes_the_check()


class TwoSubnets(LivedInCluster, Guide):
    @classmethod
    def setUpClass(cls):
        cls.site = site = RoutedSite(own_lab(cls, "livesubnets"), (*CONTROL_PLANES, *WORKERS), PREVIOUS)
        site.write()

    def assert_all_nodes_know_all_control_planes(self):
        wanted = sorted(f"{node.address}:6443" for node in self.site.named("control-plane"))
        for node in self.site.named("control-plane") + self.site.named("worker"):
            self.assertEqual(balanced_servers(node), wanted, node.name)

    def test_1_a_list_of_machines_is_enough(self):
        self.prepare_reader()
        self.in_lab = {"cluster.yaml": FILE}
        self.open("any-network.md")
        self.follow("Create the cluster")
        self.follow("When a control plane fails")  # the next test takes each one down
        type(self).tenants = Tenants(self.site.cluster, self.site.nodes, self.site.named("worker"), start=3)
        self.assert_all_nodes_know_all_control_planes()
        self.assertEqual(self.site.apply("--dry-run"), [])

    def assert_the_others_go_on_without(self, lost):
        others = [node for node in self.site.nodes if node.name != lost.name]
        time.sleep(3)  # what docs/guides/any-network.md promises
        for node in others:
            sh(node, f"curl -skf -m 30 https://{BALANCER}/version")
        survivor, since = Cluster(self.site.lab, others[0]), time.strftime("%FT%T", time.gmtime())
        names = {node.name for node in others}
        wait("every other kubelet to renew its lease", 40, lambda: names <= renewed_since(since, survivor), 1)
        sh(self.site.laptop, f"kubectl --context kubernetes@{others[0].name} get nodes")

    def test_2_no_other_node_notices_a_control_plane_that_hangs_or_dies(self):
        for node in self.site.named("control-plane"):
            for fail, recover in ((node.pause, node.resume), (node.kill, node.up)):
                fail()
                try:
                    self.assert_the_others_go_on_without(node)
                finally:
                    recover()
                self.site.forget_neighbours()
                self.site.await_health()
        events = self.site.first.objects("events", "--field-selector=reason=NodeNotReady,involvedObject.kind=Node")
        self.assertFalse({each["involvedObject"]["name"] for each in events} & set(WORKERS))

    def test_3_a_worker_reboots_while_its_first_choice_is_down(self):
        worker = self.site.lab.node(FAR_WORKER)
        preferred = re.search(r"use-server ([\d.]+)", worker.read("/var/lib/kcluster/haproxy.cfg").decode())[1]
        (lost,) = (node for node in self.site.nodes if node.address == preferred)
        lost.kill()
        try:
            worker.down()
            worker.up()
            self.site.forget_neighbours()
            wait("its routes", 120, lambda: sh(worker, "ip route show proto 107").count("kcluster-vxlan") == 4, 1)
        finally:
            lost.up()
        self.site.forget_neighbours()
        self.site.await_health()
        self.tenants.await_ready()

    def assert_no_request_fails_during(self, *words):
        streams = self.tenants.streams(self.site) | {"writes to the endpoint": ("write", BALANCER)}
        del streams["watch"]
        with self.tenants.clients(self.site.lab.node(FAR_WORKER), streams) as seen:
            self.site.drive(*words)
        assert_no_failure(seen, *streams)
        self.assert_all_is_back()

    def test_4_an_upgrade_fails_no_request(self):
        for node in self.site.nodes:
            bring_images(node, CURRENT)
            bring_etcd_step(node)
        raise_version(self.site)
        self.assert_no_request_fails_during(*APPLY)

    def test_4b_nor_does_its_rollback(self):
        self.site.version = PREVIOUS
        for node in self.site.nodes:
            bring_programs(node, PREVIOUS)
        self.assert_no_request_fails_during("upgrade", "rollback", *FROM_FILE, "--yes")
        self.assertEqual(self.site.apply("--dry-run"), [])

    def test_5_all_control_planes_are_replaced_and_a_worker_that_was_away_finds_the_new_ones(self):
        away = self.site.lab.node(NEAR_WORKER)
        away.down()
        line = self.site.machines.pop(away.name)
        for number, name in enumerate(CONTROL_PLANES, 30):
            self.site.destroy(name)
            self.site.reinstall(name, f"192.168.{1 + number % 2}.{number}")
            self.site.apply("--skip-check", f"--replace={name}")
        self.site.machines[away.name] = line
        away.up()
        self.site.forget_neighbours()
        self.assertIn("kcluster api-balancer install", kcluster(away, "doctor").out)
        self.assertEqual(
            self.site.apply("--skip-check"), [f"{NEAR_WORKER}: point the API balancer at the control planes"]
        )
        self.assert_all_nodes_know_all_control_planes()
        self.tenants.cluster = self.site.first
        self.tenants.await_ready()
        self.site.await_health()
        self.assertTrue(self.site.drive("check", *FROM_FILE)["complete"])
