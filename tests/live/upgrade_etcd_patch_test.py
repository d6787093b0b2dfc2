"""Several etcd members of the patch that v1.36 ships reach etcd 3.7 by the way that preflight names."""

import re
import unittest

from kclab.cluster import Cluster
from kclab.parts.chosen import CURRENT, PREVIOUS
from kclab.parts.versions import ETCD_OF, ETCD_STEP
from kclab.seed import bring_etcd_step, bring_images
from live.changes import kcluster, result
from live.clusters import booted, own_lab


class UpgradeEtcdPatch(unittest.TestCase):
    def test_the_remedy_works_when_pasted(self):
        lab = own_lab(type(self), "livefloor")
        first, second = nodes = [booted(lab, name, PREVIOUS) for name in ("cka-control", "cka-control2")]
        for node in nodes:
            bring_images(node, CURRENT)
            bring_etcd_step(node)
        cluster = Cluster(lab, first, endpoint=f"{first.address}:6443")
        self.assertEqual(cluster.init(PREVIOUS), 0)
        cluster.join(second, None, *cluster.share())

        def assert_members_run(version):
            cluster.wait_settled()
            members = result(first, "etcd", "status")["etcd"]["members"]
            self.assertEqual([each["version"] for each in members], [version] * 2)

        assert_members_run(ETCD_OF[PREVIOUS])
        refused = kcluster(first, "upgrade", "apply", CURRENT, "--yes")
        self.assertEqual(refused.code, 2, refused.err)
        (line,) = re.findall(r"`(kcluster reconfigure .*?)`", refused.err)
        first.exec(line.split()).check()
        self.assertIn("cka-control2 runs", kcluster(first, "upgrade", "apply", CURRENT, "--yes").err)
        # The way that 0.2.0 printed still works, also half way through.
        kcluster(first, "reconfigure", "apply", "--yes", f"--set=etcd.local.imageTag={ETCD_STEP}-0").check()
        kcluster(second, "reconfigure", "node").check()
        kcluster(first, "reconfigure", "apply", "--yes", "--unset=etcd.local.imageTag").check()
        assert_members_run(ETCD_STEP)
        kcluster(first, "upgrade", "apply", CURRENT, "--yes").check()
        kcluster(second, "upgrade", "node").check()
        assert_members_run(ETCD_OF[CURRENT])
