"""The next minor's pre-release, on real nodes."""

from kclab.parts.versions import NEXT
from kclab.seed import bring_images, bring_programs
from live.changes import Changes, kcluster, result


class PreRelease(Changes):
    def test_a_cluster_is_upgraded_to_it_on_request_only(self):
        self.one_and_one("livenext")
        for node in self.nodes:
            bring_images(node, NEXT)
        apply, allow = ["upgrade", "apply", NEXT, "--yes"], "--allow-release-candidate-upgrades"
        self.assert_refused(self.control, apply, allow, 2)
        kcluster(self.control, *apply, allow).check()
        for node in self.nodes:
            bring_programs(node, NEXT)
            kcluster(node, "upgrade", "node", "--drain").check()
        self.cluster.wait_settled()
        status = result(self.control, "status")
        self.assertEqual([status["cluster"]["version"], *(node["version"] for node in status["nodes"])], [NEXT] * 3)
