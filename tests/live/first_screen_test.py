"""The README's way from a bare machine to a node, typed word by word on one.

The distribution's packages lie on the node's disk, those of pkgs.k8s.io on a server of the lab; images come as from a
registry. All else is done by the commands themselves.
"""

from __future__ import annotations

import re
import unittest

from kclab.cgroups import is_unified
from kclab.cluster import Cluster, configured
from kclab.seed import bring_images
from kclab.settings import CONTROL, KUBERNETES
from kclab.shell import Result
from kclab.systems import BARE, System
from live.clusters import own_lab
from live.consoles import README, lines_to_type
from live.fitness import CONFIG
from live.internet import Internet, bring_package

INIT = "kcluster init --pod-network-cidr 10.244.0.0/16 --pod-network bridge"
SCRIPTS = "/usr/share/kcluster/"


class FirstScreen(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        lab = own_lab(cls, "livefirst")
        cls.node = lab.node(CONTROL).up(None, System(BARE))
        cls.cluster = Cluster(lab, cls.node)
        bring_package(cls.node)
        cls.node.exec(["/usr/local/lib/lab-modules"]).check()
        Internet(cls.addClassCleanup, lab, [cls.node]).publish_packages(KUBERNETES)

    def type(self, line: str) -> Result:
        return self.node.exec(["bash", "-c", f"cd && {line}"], timeout=600)

    def test_from_a_bare_machine_to_a_cluster(self) -> None:
        text = README.read_text()
        installing = lines_to_type("Install", text)
        preflight, init, *rest = lines_to_type("First cluster", text)
        self.assertEqual(
            [re.split(r"[ /_]", line.removeprefix(SCRIPTS))[0] for line in installing],
            ["apt", "setup-container.sh", "setup-kubetools.sh"],
        )
        self.assertEqual((preflight, init), ("kcluster preflight", INIT))
        for line in installing:
            with self.subTest(line):
                done = self.type(line)
                self.assertEqual(done.code, 0, f"{line}\n{done.out}\n{done.err}")
                if line.startswith(SCRIPTS):
                    self.changes_nothing_again(line)
        self.node.exec(["/usr/local/lib/lab-runtime"]).check()
        self.is_fit_but_for_cgroups(self.type(preflight))
        bring_images(self.node, KUBERNETES)
        self.node.push(configured(self.node, KUBERNETES), CONFIG)
        done = self.type(init.replace("--pod-network-cidr 10.244.0.0/16", f"--config {CONFIG}"))
        self.assertEqual(done.code, 0, done.err)
        self.cluster.wait_settled()
        for line in rest:
            self.type(line).check()

    def changes_nothing_again(self, line: str) -> None:
        said = self.type(line).check().out.splitlines()
        self.assertEqual(said, said[-1:])
        self.assertIn("ready", said[-1])

    def is_fit_but_for_cgroups(self, done: Result) -> None:
        """The lab's host may have cgroup v1, which the kubelet refuses unless it is told otherwise."""
        errors = re.findall(r"(?m)^error +(\S+)", done.out)
        self.assertEqual(
            (done.code, errors), (0, []) if is_unified() else (2, ["SystemVerification"]), done.out + done.err
        )


if __name__ == "__main__":
    unittest.main()
