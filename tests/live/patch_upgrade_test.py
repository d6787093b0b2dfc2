"""A patch upgrade without drains."""

import unittest

from kclab import web
from kclab.parts import prebuilt, versions
from kclab.seed import bring_images, bring_programs
from kclab.settings import CONTROL, WORKERS
from live.clusters import own_lab
from live.protected_site import ProtectedSite
from live.ssh_site import APPLY

PREVIOUS, CURRENT = versions.PREBUILT  # the lab has two patch releases of no other minor version


@unittest.skipUnless(prebuilt.available(), "micromamba is not installed")
class PatchWithoutDrains(unittest.TestCase):
    def test_every_kubelet_is_new_and_the_pods_keep_their_containers(self):
        site = ProtectedSite(own_lab(type(self), "livepatch"), (CONTROL, WORKERS[0]), PREVIOUS)
        site.apply()
        for node in site.nodes:
            web.bring(node)
            web.serve(site.cluster, f"on-{node.name}", node)  # no drain would accept a pod without a controller
            bring_images(node, CURRENT)
            bring_programs(node, CURRENT)
        containers = ("get", "pods", "-o", "jsonpath={..containerID}")
        before = site.kubectl(*containers)
        site.version = CURRENT
        self.assertIn("no controller", site.refused("--dry-run"))
        site.document["drainForPatches"] = False
        self.assertIn("no controller", site.refused("--dry-run", "--drain-for-patches"))
        done = site.run(*APPLY).check()
        self.assertRegex(done.out, f"changed: {CONTROL}, {WORKERS[0]}: upgrade the kubelet .* no pod restarts")
        self.assertNotIn("have stopped or restarted", done.err)
        self.assertEqual(site.kubectl("get", "nodes", "-o", "jsonpath={..kubeletVersion}").split(), [CURRENT] * 2)
        self.assertEqual(site.kubectl(*containers), before)
        self.assertEqual(site.apply(), [])
