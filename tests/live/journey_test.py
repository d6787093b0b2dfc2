"""One cluster from init to reset: the live test of `scripts/test`. Each step goes on from the one before."""

import json
import unittest

from kclab import quick
from kclab.cluster import Cluster
from kclab.parts import prebuilt
from kclab.parts.versions import CURRENT, PREBUILT, PREVIOUS
from kclab.seed import bring_images
from kclab.settings import CONTROL
from kclab.systems import System
from live.changes import kcluster, sh
from live.clusters import booted, own_lab, provide
from live.life import Life


class Journey:
    @classmethod
    def setUpClass(cls):
        system = System(quick.runtime(cls.old))
        for group in quick.node_parts(system.runtime, cls.old, cls.new):
            provide(group)
        lab = own_lab(cls, f"live{cls.__name__.lower()}")
        cls.control, cls.worker = (booted(lab, name, cls.old, system) for name in (CONTROL, "cka-worker1"))
        cls.cluster = Cluster(lab, cls.control)

    def served_version(self):
        return json.loads(self.cluster.kubectl("get", "--raw=/version").check().out)["gitVersion"]

    def test_1_init_and_join(self):
        self.assertEqual(self.cluster.init(self.old), 0)
        self.cluster.join(self.worker)
        self.cluster.wait_settled()
        self.assertEqual((len(self.cluster.objects("nodes")), self.served_version()), (2, self.old))

    def test_2_pods_reach_each_other(self):
        self.assert_pods_reach_each_other()

    def test_3_backup_and_restore(self):
        self.back_up_and_restore()

    def test_4_upgrade(self):
        for node in (self.control, self.worker):
            bring_images(node, self.new)
        ignore = "--ignore-preflight-errors=SystemVerification"
        kcluster(self.control, "upgrade", "apply", self.new, "--yes", ignore).check()
        self.assertEqual(self.served_version(), self.new)

    def test_5_rollback(self):
        kcluster(self.control, "upgrade", "rollback", "--yes").check()
        self.assertEqual(self.served_version(), self.old)
        self.assertIn("before", self.config_maps())
        kcluster(self.control, "check", "--timeout=2m").check()

    def test_6_reset(self):
        for node in (self.worker, self.control):
            kcluster(node, "reset", "--force").check()
            self.assertEqual(sh(node, "find /etc/kubernetes -name '*.conf' -o -name '*.key'"), "")
        self.assertFalse(self.control.exec(["pgrep", "-x", "kube-apiserver"]).ok)


class OnNewest(Journey, Life):
    old, new = PREVIOUS, CURRENT


@unittest.skipUnless(prebuilt.available(), "micromamba is not installed")
class OnPrebuilt(Journey, Life):
    old, new = PREBUILT
