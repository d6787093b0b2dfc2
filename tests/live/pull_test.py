"""`init` on a node without images, from a real registry."""

import unittest
from contextlib import ExitStack

from kclab.cluster import Cluster, configured
from kclab.registry import serving
from kclab.settings import CONTROL, KUBERNETES
from live.changes import sh
from live.clusters import own_lab
from live.strike import strike

CONFIG = "/root/cluster.yaml"


class Pulling(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        lab, stack = own_lab(cls, "livepull"), ExitStack()
        cls.addClassCleanup(stack.close)
        cls.node = stack.enter_context(serving(lab, KUBERNETES)).node(CONTROL)
        cls.cluster = Cluster(lab, cls.node)
        cls.cluster.equip(cls.node)

    def init(self, settings=""):
        config = configured(self.node, KUBERNETES).replace(b"\nnetworking:", f"\n{settings}\nnetworking:".encode())
        self.node.push(config, CONFIG)
        return strike(self.node, [*self.cluster.init_command(), "--progress=json"], lambda _: False)

    def test_1_an_addons_image_that_does_not_exist_stops_init_before_it_changes_anything(self):
        refused = self.init("dns: {imageTag: v0.0.1}")
        self.assertEqual((refused.code, refused.phases()), (2, ["preflight"]), refused.words)
        self.assertIn("coredns:v0.0.1 cannot be pulled", "".join(refused.words))
        self.assertEqual(sh(self.node, "find /etc/kubernetes /var/lib/kcluster -type f ! -name '*.lock' || true"), "")

    def test_2_the_control_plane_starts_before_the_addons_images_are_there(self):
        sh(self.node, "ctr -n k8s.io images rm $(ctr -n k8s.io images ls -q)")
        done = self.init()
        self.assertEqual(done.code, 0, done.words)
        told = [(event["event"], event["subject"]) for event in done.events]
        pulled = {subject: index for index, (event, subject) in enumerate(told) if event == "did" and ":" in subject}
        after_preflight = {name for name, index in pulled.items() if index > told.index(("ended", "preflight"))}
        self.assertEqual(
            {name.split("/")[-1].split(":")[0] for name in after_preflight} & {"coredns", "kube-proxy", "etcd"},
            {"coredns", "kube-proxy"},
        )
        self.cluster.wait_ready()

    def test_3_coredns_found_the_api_server_at_its_first_try(self):
        self.assertNotIn("Failed to watch", sh(self.node, "cat /var/log/pods/*_coredns-*/coredns/*.log"))
