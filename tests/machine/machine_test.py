"""docs/install.md on a machine with its own kernel, and what only such a machine shows.

Nothing is configured for the lab's sake here: every line is typed as it stands. The tests build on each other.
"""

import json
import time
import unittest

from kclab.cluster import Cluster
from kclab.seed import bring_images
from kclab.settings import CONTROL, KUBERNETES
from kclab.shell import say, wait
from kclab.uml import Machine
from live.clusters import own_lab
from live.consoles import DOCS, lines_to_type
from live.internet import Internet, bring_package

DAY = 86400
MODULES = {"overlay", "br_netfilter"}


class OwnKernel(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        lab = own_lab(cls, "machine")
        cls.node = Machine(lab.name, lab.folder / CONTROL, CONTROL)
        cls.cluster = Cluster(lab, cls.node)
        cls.node.boot()
        say("the machine has booted")
        bring_package(cls.node)
        Internet(cls.addClassCleanup, lab, [cls.node]).publish_packages(KUBERNETES)
        page = (DOCS / "install.md").read_text()
        (cls.package,) = lines_to_type("Install the package", page)
        *cls.scripts, _ = lines_to_type("Prepare a node", page)
        cls.creating = lines_to_type("Create a cluster by hand", page)

    def type(self, line):
        began = time.monotonic()
        done = self.node.exec(["bash", "-c", line], b"y\n", timeout=900)  # apt asks
        say(f"{line}: exit {done.code} after {time.monotonic() - began:.0f} s")
        return done

    def findings(self):
        checks = json.loads(self.type(f"kcluster preflight --kubernetes-version {KUBERNETES} -o json").out)["checks"]
        return "\n".join(f"{each['what']} {each['remedy']}" for check in checks for each in check["findings"])

    def modules(self):
        return {line.split()[0] for line in self.node.read("/proc/modules").decode().splitlines()}

    def root_causes(self):
        return [cause for cause in json.loads(self.type("kcluster doctor -o json").out)["causes"] if cause["root"]]

    def set_clock(self, seconds):
        self.type(f"date -s @{seconds:.0f}").check()

    def wait_until_healthy(self):
        """CoreDNS behind its Service proves pods, their network and kube-proxy."""
        wait("a healthy cluster", 120, lambda: self.type("kcluster status --exit-code").ok, 5)
        wait("CoreDNS", 120, lambda: self.node.exec(["curl", "-fsm5", "http://10.96.0.10:9153/metrics"]).ok, 5)
        wait("a node without a problem", 60, lambda: not self.root_causes(), 5)

    def test_1_it_has_cgroup_v2_and_takes_the_package(self):
        self.assertEqual(self.type("stat -fc %T /sys/fs/cgroup").out, "cgroup2fs\n")
        self.type(self.package).check()

    def test_2_missing_modules_are_named_and_the_scripts_load_them(self):
        self.assertNotIn("br_netfilter", self.modules())
        self.assertIn("modprobe br_netfilter", self.findings())
        for line in self.scripts:
            self.type(line).check()
        self.assertLessEqual(MODULES, self.modules())
        self.assertNotIn("br_netfilter", self.findings())

    def test_3_init_refuses_a_clock_that_was_never_set(self):
        self.addCleanup(lambda: self.set_clock(time.time()))
        self.set_clock(3 * DAY)
        refused = self.type("kcluster init")
        self.assertEqual(refused.code, 2, refused.err)
        self.assertIn("the system clock is wrong", refused.err)
        self.assertFalse(self.type("test -e /etc/kubernetes/pki").ok)

    def test_4_the_first_cluster_comes_up(self):
        bring_images(self.node, KUBERNETES)
        for line in self.creating:
            self.type(line).check()
        self.wait_until_healthy()

    def test_5_it_survives_a_reboot(self):
        self.cluster.kubectl("create", "configmap", "before-the-reboot").check()
        boot = self.node.read("/proc/sys/kernel/random/boot_id")
        self.node.reboot()
        self.assertNotEqual(self.node.read("/proc/sys/kernel/random/boot_id"), boot)
        self.assertLessEqual(MODULES, self.modules())
        self.wait_until_healthy()
        self.cluster.kubectl("get", "configmap", "before-the-reboot").check()

    def test_6_doctor_blames_a_clock_that_is_100_days_behind(self):
        self.set_clock(time.time() - 100 * DAY)
        causes = self.root_causes()
        self.assertTrue(causes)
        for cause in causes:
            self.assertIn("timedatectl", cause["remedy"], cause)
