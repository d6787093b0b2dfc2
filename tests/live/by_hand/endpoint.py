"""`kcluster reconfigure endpoint`: a cluster of one control plane grows to two behind a balancer."""

from __future__ import annotations

from kclab.balancer import ADDRESS as BALANCER
from kclab.cluster import Cluster
from kclab.shell import wait
from live.changes import kcluster, result
from live.clusters import booted
from live.shared_cluster import once

OLD = "https://192.168.1.20:6443"
COMMAND = ["kcluster", "reconfigure", "endpoint", BALANCER]
LIMIT = 300


class Endpoint:
    def server(self, node, path: str) -> str:
        lines = node.read(path).decode().splitlines()
        return next(line.split()[-1] for line in lines if line.strip().startswith("server:"))

    def test_an_address_that_leads_nowhere_changes_nothing_of_the_cluster(self) -> None:
        refused = self.control.exec(COMMAND, timeout=LIMIT)
        self.assertEqual(refused.code, 1)
        self.assertIn("no API server of this cluster responds", refused.err)
        self.assertEqual(self.server(self.control, "/etc/kubernetes/admin.conf"), OLD)

    @once
    def test_the_cluster_takes_the_endpoint(self) -> None:
        lab = self.cluster.lab
        lab.balancer().up([self.control, lab.node("cka-control2")])
        done = self.control.exec(COMMAND, timeout=LIMIT)
        self.assertTrue(done.ok, done.out + done.err)
        self.assertEqual(self.server(self.control, "/etc/kubernetes/admin.conf"), f"https://{BALANCER}")
        shown = self.cluster.kubectl("-n", "kube-system", "get", "configmap", "kubeadm-config", "-o", "yaml")
        self.assertIn(f"controlPlaneEndpoint: {BALANCER}", shown.out)
        info = self.cluster.kubectl("-n", "kube-public", "get", "configmap", "cluster-info", "-o", "yaml")
        self.assertIn(f"server: https://{BALANCER}", info.out)

    @once
    def test_the_worker_takes_the_endpoint(self) -> None:
        self.test_the_cluster_takes_the_endpoint()
        done = self.worker.exec(COMMAND, timeout=LIMIT)
        self.assertTrue(done.ok, done.out + done.err)
        self.assertEqual(self.server(self.worker, "/etc/kubernetes/kubelet.conf"), f"https://{BALANCER}")

    def test_the_same_endpoint_again_changes_nothing(self) -> None:
        self.test_the_cluster_takes_the_endpoint()
        sums = ["sh", "-c", "find /etc/kubernetes -type f | sort | xargs sha256sum"]
        before = self.control.exec(sums).out
        again = self.control.exec(COMMAND, timeout=LIMIT)
        self.assertTrue(again.ok, again.err)
        self.assertEqual(self.control.exec(sums).out, before)

    @once
    def test_a_second_control_plane_joins(self) -> None:
        self.test_the_cluster_takes_the_endpoint()
        type(self).second = booted(self.cluster.lab, "cka-control2")
        self.cluster.equip(self.second)
        for path in self.control.exec(["sh", "-c", "ls /etc/kubernetes/*.yaml"]).out.split():  # of audit's remedies
            self.second.push(self.control.read(path), path, "0600")
        line = self.control.exec(["kcluster", "join-command", "--control-plane"]).check().out.split()
        done = self.second.exec([*line, "--ignore-preflight-errors=SystemVerification"], timeout=LIMIT)
        self.assertTrue(done.ok, done.out + done.err)
        self.cluster.connect()
        self.cluster.wait_ready()

    def test_workers_go_on_without_the_first_control_planes_api_server(self) -> None:
        self.test_the_worker_takes_the_endpoint()
        self.test_a_second_control_plane_joins()
        manifest = "/etc/kubernetes/manifests/kube-apiserver.yaml"
        self.control.exec(["mv", manifest, "/root/"]).check()
        self.addCleanup(self.cluster.wait_settled)
        self.addCleanup(self.control.exec, ["mv", "/root/kube-apiserver.yaml", manifest])
        wait("the first API server's end", 60, lambda: not self.control.exec(["pgrep", "-x", "kube-apiserver"]).ok, 1)
        asked = Cluster(self.cluster.lab, self.second, "kcluster")
        wait("a Service of the cluster without the first API server", 60,
             lambda: asked.kubectl("get", "nodes").ok)
        worker = "--kubeconfig=/etc/kubernetes/kubelet.conf"
        wait("the worker's kubelet without the first API server", 60,
             lambda: self.worker.exec(["kubectl", worker, "get", "node", "cka-worker1"]).ok)

    def test_etcd_gets_another_leader_and_loses_a_member(self) -> None:
        self.test_a_second_control_plane_joins()

        def leaders() -> dict[str, bool]:
            return {each["name"]: each["isLeader"] for each in result(self.control, "etcd", "status")["etcd"]["members"]}

        for name in (self.second.name, self.control.name):
            kcluster(self.control, "etcd", "move-leader", name).check()
            self.assertTrue(leaders()[name])
        kcluster(self.control, "etcd", "remove-member", self.second.name).check()
        self.assertEqual(leaders(), {self.control.name: True})
