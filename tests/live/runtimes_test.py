"""The containerd packages of Debian 12 (1.6) and 13 (1.7) beside the lab's own, as setup-container.sh leaves them.

The kubelet runs before there is a cluster, as packages leave it; some nodes have systemd-resolved, others do not.
"""

from __future__ import annotations

import unittest

from kclab import Node, web
from kclab.cluster import Cluster
from kclab.parts.chosen import CURRENT, PREVIOUS
from kclab.seed import bring_images, bring_programs, bring_sandbox, sandbox
from kclab.settings import CONTROL, GATEWAY, KUBERNETES
from kclab.shell import wait
from kclab.systems import System
from live import fitness, image_store, pod_names
from live.clusters import booted, own_lab
from live.upgrade_looks import Looks

BUNDLE = "/root/bundle.tar"


class Mixed(Looks):
    """A lab whose nodes have different runtimes."""

    systems: dict[str, System]
    version: str

    @classmethod
    def begin(cls, lab_name: str) -> None:
        lab = own_lab(cls, lab_name)
        cls.nodes = [booted(lab, name, cls.version, system) for name, system in cls.systems.items()]
        cls.control, *cls.workers = cls.nodes
        cls.cluster = Cluster(lab, cls.control)
        for node in cls.nodes:
            cls.cluster.equip(node)
            web.bring(node)

    def every_node_is_fit(self) -> None:
        for node in self.nodes:
            with self.subTest(node.runtime):
                fitness.is_told_every_time(self, node, self.version)

    def make(self) -> None:
        self.assertEqual(self.cluster.init(self.version), 0)
        for node in self.workers:
            self.cluster.join(node)
        self.cluster.wait_settled()

    def pods_find_names(self) -> None:
        """Those of the cluster, and the others where the node itself looks for them."""
        for node in self.nodes:
            with self.subTest(node.runtime):
                cluster, plain = f"web-{node.name}", f"plain-{node.name}"
                web.serve(self.cluster, cluster, node)
                web.serve(self.cluster, plain, node, dnsPolicy="Default")
                wait(f"an answer to pod {cluster}", 30, lambda n=node, p=cluster: bool(pod_names.resolved(n, p)), 0.2)
                self.assertEqual(pod_names.server(node, plain), GATEWAY)

    def reset(self, node: Node) -> None:
        """Twice: the second finds nothing."""
        for _ in range(2):
            node.exec(["kcluster", "reset", "--force"], timeout=300).check()
        self.assertEqual(image_store.ctr(node, "containers", "ls", "-q").check().out, "")


class Runtimes(Mixed):
    """A control plane with systemd-resolved, workers without; the tests go on from one another."""

    systems = {CONTROL: System("debian12", resolved=True), "cka-worker1": System("debian13"), "cka-worker2": System()}
    version = PREVIOUS

    @classmethod
    def setUpClass(cls) -> None:
        cls.begin("liverun")

    def test_1_a_fit_node_is_told_so_every_time(self) -> None:
        self.every_node_is_fit()

    def test_2_the_sandbox_image_that_a_runtime_lacks_is_told_before_it_is_missed(self) -> None:
        """It is another one than Kubernetes' own, so no mirror or bundle made for the version has it."""
        for node in self.nodes[:2]:
            image = sandbox(node)
            image_store.ctr(node, "images", "rm", "--sync", image).check()
            self.addCleanup(bring_sandbox, node, self.version)
            told = [f"{finding['what']} {finding['remedy']}" for finding in fitness.findings(self, node)]
            self.assertTrue([line for line in told if image in line], f"{node.runtime} uses {image}: {told}")

    def test_3_a_cluster_is_made_and_making_it_again_changes_nothing(self) -> None:
        self.make()
        for node, words in (
            (self.control, self.cluster.init_command()),
            (self.workers[0], ["kcluster", *self.cluster.join_words()]),
        ):
            self.assertIn("nothing was changed", node.exec(words, timeout=300).check().out)

    def test_4_pods_find_names_whatever_answers_their_node(self) -> None:
        self.pods_find_names()

    def test_5_a_bundle_of_one_runtime_is_loaded_by_the_others(self) -> None:
        source, *others = self.workers[0], self.control, self.workers[1]
        bring_images(source, CURRENT)
        source.exec(
            ["kcluster", "bundle", "create", "--kubernetes-version", CURRENT, "--to", BUNDLE], timeout=300
        ).check()
        for node in others:
            node.push(source.folder / "upper" / BUNDLE[1:], BUNDLE)
            for _ in range(2):
                done = node.exec(["kcluster", "bundle", "load", BUNDLE], timeout=300).check()
            self.assertIn("already has every image of the bundle", done.out)
            self.assertLessEqual({"kube-proxy", "kube-apiserver"}, self.new_images(node))

    def test_6_it_is_upgraded(self) -> None:
        self.upgrade(self.control, "apply", CURRENT, "--yes").check()
        for node in self.workers:
            self.upgrade(node, "node").check()
        for node in self.nodes:
            bring_programs(node, CURRENT)
            node.exec(["systemctl", "restart", "kubelet"]).check()
        wait("the new kubelets", 60, lambda: self.kubelets() == {CURRENT}, 0.5)
        self.cluster.wait_settled()
        self.assertEqual(self.component("kube-apiserver"), {CURRENT})

    def test_7_every_node_is_freed_of_it(self) -> None:
        for node in reversed(self.nodes):
            with self.subTest(node.runtime):
                self.reset(node)


class RuntimesTheOtherWay(Mixed):
    """A control plane without systemd-resolved, a worker with it."""

    systems = {CONTROL: System("debian13"), "cka-worker1": System("debian12", resolved=True)}
    version = KUBERNETES

    @classmethod
    def setUpClass(cls) -> None:
        cls.begin("liverunother")

    def test_1_a_fit_node_is_told_so_every_time(self) -> None:
        self.every_node_is_fit()

    def test_2_a_cluster_is_made_and_its_pods_find_names(self) -> None:
        self.make()
        self.pods_find_names()

    def test_3_it_is_taken_away_and_made_again(self) -> None:
        for node in reversed(self.nodes):
            self.reset(node)
        self.every_node_is_fit()
        self.make()


if __name__ == "__main__":
    unittest.main()
