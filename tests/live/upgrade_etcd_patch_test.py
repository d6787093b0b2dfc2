"""Several etcd members of the patch that v1.36 ships reach etcd 3.7 by the way that preflight names."""

import re
import unittest

from extent import long
from kclab import tables
from kclab.cluster import Cluster
from kclab.parts import others
from kclab.parts.versions import CURRENT, ETCD_OF, PREVIOUS
from kclab.seed import bring_images
from live import false_images
from live.changes import kcluster, result
from live.clusters import booted, own_lab

SHIPPED = "3.6.8"


@long
class UpgradeEtcdPatch(unittest.TestCase):
    def test_the_remedy_works_when_pasted(self):
        lab = own_lab(type(self), "livefloor")
        first, second = nodes = [booted(lab, name, PREVIOUS) for name in ("cka-control", "cka-control2")]
        for node in nodes:
            bring_images(node, CURRENT)
            for tag, version in ((SHIPPED, SHIPPED), ("3.6.11", ETCD_OF[PREVIOUS])):
                false_images.pack(
                    node, tables.built(others.etcd_server(version)) / "etcd", f"registry.k8s.io/etcd:{tag}-0"
                )
        cluster = Cluster(lab, first, endpoint=f"{first.address}:6443")
        self.assertEqual(cluster.init(PREVIOUS), 0)
        cluster.join(second, None, *cluster.share())

        def assert_members_run(version):
            cluster.wait_settled()
            members = result(first, "etcd", "status")["etcd"]["members"]
            self.assertEqual([each["version"] for each in members], [version] * 2)

        assert_members_run(SHIPPED)
        refused = kcluster(first, "upgrade", "apply", CURRENT, "--yes")
        self.assertEqual(refused.code, 2, refused.err)
        for node, line in zip(
            (first, second, first), re.findall(r"`(kcluster reconfigure .*?)`", refused.err), strict=True
        ):
            node.exec(line.split(), b"y\n").check()
        assert_members_run(ETCD_OF[PREVIOUS])
        kcluster(first, "upgrade", "apply", CURRENT, "--yes").check()
        kcluster(second, "upgrade", "node").check()
        assert_members_run(ETCD_OF[CURRENT])
