"""Three control planes behind a load balancer and a worker, maintained with the commands that are typed on each node.

The control planes were edited by hand, and their old data directories emptied. No test may change the data.
"""

from __future__ import annotations

import base64
import json
import re
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from kclab import Node, web
from kclab.balancer import ADDRESS as BALANCER
from kclab.parts.chosen import CURRENT, PREVIOUS
from kclab.parts.versions import ETCD_OF, ETCD_STEP
from kclab.seed import bring_images
from kclab.shell import Result, wait
from live.changes import Changes, take_etcd_step
from live.clusters import booted
from live.edited_by_hand_test import Edited
from live.steady import WRITTEN_OBJECT, Steady, api_streams
from live.steady_client import Stream

WRITTEN_KEY = base64.b64encode(b"/registry/configmaps/default/steady").decode()


class UpgradeBalanced(Edited, Changes):
    @classmethod
    def setUpClass(cls) -> None:
        cls.three_control_planes("liveup3", PREVIOUS)
        cls.edit(cls.nodes)
        for node in cls.nodes:
            node.exec(["rm", "-r", "/var/lib/etcd/member"]).check()
        cls.worker = booted(cls.cluster.lab, "cka-worker1", PREVIOUS)
        cls.cluster.join(cls.worker)
        cls.cluster.wait_settled()
        bring_images(cls.worker, CURRENT)
        web.bring(cls.worker)
        web.serve(cls.cluster, "served", cls.worker)
        cls.workload = web.service(cls.cluster)
        web.apply(cls.cluster, WRITTEN_OBJECT)

    def setUp(self) -> None:
        self.settle()
        self.before = self.rows()

    def rows(self) -> dict[str, str]:
        return {key: value for key, value in super().rows().items() if key != WRITTEN_KEY}

    def assert_nothing_is_lost(self, version: str) -> None:
        self.assert_edits_are_there(version)
        self.assertEqual(self.rows(), self.before)

    def on_all(self, *words: str) -> list[Result]:
        """At the same moment."""
        with ThreadPoolExecutor() as pool:
            return list(pool.map(lambda node: node.exec(["kcluster", *words], timeout=900).check(), self.nodes))

    def versions(self) -> set[str]:
        """Of the API servers, as the cluster's own pods say."""
        pods = self.cluster.objects("pods", "-n", "kube-system", "-l", "component=kube-apiserver")
        return {pod["spec"]["containers"][0]["image"].rsplit(":", 1)[1] for pod in pods}

    def upgrade_on(self, node: Node, *words: str) -> None:
        node.exec(["kcluster", "upgrade", *words], timeout=420).check()

    def forward(self) -> None:
        take_etcd_step(self.control, self.second, self.third)
        self.upgrade_on(self.control, "apply", CURRENT, "--yes")
        for node in (self.second, self.third, self.worker):
            self.upgrade_on(node, "node")

    def back(self) -> None:
        for node in (self.third, self.second, self.control):
            self.upgrade_on(node, "rollback", "--yes")

    def test_1_no_request_is_lost_to_clients_that_ask_again(self) -> None:
        self.under_load(self.forward, CURRENT)

    def test_2_rolled_back_and_upgraded_again_with_what_was_written_meanwhile(self) -> None:
        self.cluster.kubectl("create", "configmap", "meanwhile").check()
        self.before = self.rows()
        self.under_load(self.back, PREVIOUS)
        self.under_load(self.forward, CURRENT)

    def test_3_renewals_that_start_together_restart_one_node_at_a_time(self) -> None:
        self.on_all("certs", "renew", "all")
        spans = []
        for node in self.nodes:
            log = node.exec(["sh", "-c", "cat /var/log/kcluster/*-certs-renew.log"]).check().out
            began, ended = re.findall(r"(?m)^(\S+) \[info\] (?:began \[etcd|ended \[kube-apiserver)\]", log)
            spans.append((began, ended))
        moments = [moment for span in sorted(spans) for moment in span]
        self.assertEqual(moments, sorted(moments))
        self.assert_nothing_is_lost(CURRENT)

    def under_load(self, change, version: str) -> None:
        wait("the workload's answer", 60,
             lambda: web.ask_from(self.control, self.workload, 80).startswith("served"), 0.2)
        with tempfile.TemporaryDirectory() as folder:
            streams = api_streams(self.cluster, BALANCER, Path(folder))
            streams.append(Stream("the workload", f"http://{self.workload}:80/"))
            with Steady(self.control, streams) as steady:
                change()
        steady.tell()
        for name, count in steady.counts.items():
            self.assertGreater(count.requests, 100, name)
            self.assertEqual(count.lost, 0, f"{name}: {count.words}")
        wait("the upgraded mirror pods", 60, lambda: self.versions() == {version}, 0.5)
        self.cluster.wait_settled()
        etcd = json.loads(self.control.exec(["kcluster", "etcd", "status", "-o", "json"]).check().out)["etcd"]
        wanted = ETCD_STEP if version == PREVIOUS else ETCD_OF[version]
        self.assertEqual([member["version"] for member in etcd["members"]], [wanted] * 3)
        self.assert_nothing_is_lost(version)
