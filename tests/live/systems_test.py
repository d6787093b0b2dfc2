"""A cluster's whole life on systems unlike the lab's own: the oldest libraries that kcluster supports, Debian 13, and
the tools of Ubuntu 26.04. And the users' recipe for CRI-O and Calico, as far as it goes without them."""

import re
import unittest

import oldest_libraries
from cli.pod_network_test import GITHUB, RELEASES
from extent import OPTIONAL
from kclab.cgroups import is_unified
from kclab.cluster import Cluster
from kclab.parts.chosen import CURRENT, PREVIOUS
from kclab.seed import bring_images
from kclab.settings import CONTROL, KUBERNETES
from kclab.systems import BARE, System
from live.changes import kcluster, result, sh
from live.clusters import booted, own_lab
from live.consoles import DOCS, lines_to_type
from live.internet import Internet, bring_package
from live.life import Life
from live.network_manifests_test import PUBLISHED
from live.ssh_site import APPLY, FILE, Site
from servers import repository

WORKER = "cka-worker1"
# What the lab's machine needs (see lab-runtime), prepared before there is a containerd.
PREPARED = b"""# prepared by hand
version = 2
[plugins."io.containerd.grpc.v1.cri"]
  restrict_oom_score_adj = true
"""


@oldest_libraries.required
class OldestLibraries(Life):
    def test_from_init_to_reset(self):
        lab = own_lab(type(self), "liveoldest")
        self.control, worker = nodes = [booted(lab, name, PREVIOUS) for name in (CONTROL, WORKER)]
        self.cluster = Cluster(lab, self.control)
        self.cluster.equip = oldest_libraries.install
        self.assertEqual(self.cluster.init(PREVIOUS), 0)
        oldest_libraries.install(worker)
        kcluster(worker, *self.cluster.join_words()).check()
        self.cluster.wait_settled()
        for node in nodes:  # its service runs it, too
            sh(node, "systemctl is-active kcluster-pod-network.service")
        kcluster(self.control, "check", "--timeout=2m").check()
        self.assertIn("authentication", kcluster(self.control, "token", "list").check().out)
        self.back_up_and_restore()
        for node in nodes:
            bring_images(node, CURRENT)
        ignore = "--ignore-preflight-errors=SystemVerification"
        kcluster(self.control, "upgrade", "apply", CURRENT, "--yes", ignore).check()
        kcluster(worker, "upgrade", "node", ignore).check()
        self.assertIn(CURRENT, self.cluster.kubectl("get", "--raw=/version").check().out)
        for node in reversed(nodes):
            kcluster(node, "reset", "--force").check()
            sh(node, "test ! -e /etc/kubernetes/kubelet.conf")


class Debian13(Life):
    """Bare machines. The control plane has sudo-rs and the Rust coreutils; the tests go on from one another."""

    rust_tools = {CONTROL: True, WORKER: False}

    @classmethod
    def setUpClass(cls):
        lab = own_lab(cls, f"live{cls.__name__.lower()}"[:20])
        cls.site = Site(lab, (), PREVIOUS, System(BARE, ssh=True, suite="trixie"))
        cls.control, cls.worker = cls.site.nodes = [
            cls.site.enlist(lab.node(name).up(None, System(BARE, ssh=True, suite="trixie", rust_tools=rust)))
            for name, rust in cls.rust_tools.items()
        ]
        cls.cluster = Cluster(lab, cls.control)
        cls.internet = Internet(cls.addClassCleanup, lab, cls.site.nodes)
        cls.internet.publish_packages(PREVIOUS, CURRENT)
        cls.internet.publish_images(PREVIOUS, CURRENT)
        bring_package(cls.site.laptop, cls.control)
        for node in (cls.site.laptop, cls.control):
            sh(node, "rm -f /usr/bin/kcluster; apt-get install -y ./kcluster_*.deb")
        for node in cls.site.nodes:
            node.push(PREPARED, "/etc/containerd/config.toml")

    def test_0_the_machines_are_what_they_stand_for(self):
        for node in self.site.nodes:
            said = sh(node, "su -l ubuntu -c 'sudo --version; sudo head --version; cat /etc/debian_version' 2>&1")
            self.assertRegex(said, r"(?m)^13\.")
            self.assertEqual(["sudo-rs" in said, "GNU coreutils" not in said], [self.rust_tools[node.name]] * 2, said)

    def test_1_an_unsupported_system_is_refused_before_any_machine_changes(self):
        sh(self.worker, "cp /usr/lib/os-release /root; sed -i 's/^VERSION_ID=.*/VERSION_ID=11/' /usr/lib/os-release")
        self.addCleanup(sh, self.worker, "cp /root/os-release /usr/lib")
        refused = self.site.run(*APPLY)
        self.assertRegex(refused.err, f"{WORKER}: this is debian 11; supported are")
        self.assertEqual((refused.code, self.control.exec(["which", "containerd"]).out), (2, ""))

    def test_2_apts_last_lines_come_through(self):
        self.site.version = "v1.36.99"
        self.addCleanup(setattr, self.site, "version", PREVIOUS)
        self.assertIn("E: Version '1.36.99-*' for 'kubelet' was not found", self.site.run(*APPLY).err)

    def test_3_from_bare_machines_to_pods_that_reach_each_other(self):
        for node in self.site.nodes:
            node.exec(["chpasswd"], b"ubuntu:c0rrect-h0rse").check()
            sh(node, "sed -i s/NOPASSWD/PASSWD/ /etc/sudoers.d/ubuntu")
            self.addCleanup(sh, node, "sed -i s/PASSWD/NOPASSWD/ /etc/sudoers.d/ubuntu")
        self.site.document["runtime"] = "containerd"
        self.site.write()
        self.site.laptop.exec(["kcluster", *APPLY, "--sudo-password-fd=0"], b"c0rrect-h0rse\n", 900).check()
        self.cluster.wait_settled()
        for node in self.site.nodes:
            self.assertTrue(node.read("/etc/containerd/config.toml").startswith(b"# prepared by hand"))
            sh(node, "command -v crictl")
        self.assert_pods_reach_each_other()

    def test_4_backup_and_restore(self):
        self.back_up_and_restore()

    def test_5_an_upgrade_renews_the_expired_key_and_changes_only_the_kubelet(self):
        settings = "cat /etc/fstab /etc/default/kubelet /etc/apt/sources.list.d/*"
        for node in self.site.nodes:
            node.push(self.internet.key.expired, "/etc/apt/keyrings/kubernetes.asc")
            sh(node, "echo /swap none swap noauto 0 0 >>/etc/fstab; echo '# edited' >>/etc/default/kubelet")
        before = [sh(node, settings) for node in self.site.nodes]
        self.site.version = CURRENT
        self.site.apply()
        self.assertEqual({node["version"] for node in result(self.control, "status")["nodes"]}, {CURRENT})
        self.assertEqual([sh(node, settings) for node in self.site.nodes], before)

    def test_6_reset_and_purge_leave_nothing(self):
        self.assertNotIn("-keep", kcluster(self.worker, "reset", "--dry-run").check().out)
        kcluster(self.site.laptop, "reset", "--file", FILE, "--yes", "--clean-network").check()
        for node in self.site.nodes:
            self.assertNotRegex(sh(node, "iptables-save; ip link"), "KUBE-|kcluster0")
        sh(self.control, "apt-get purge -y kcluster; test ! -e /var/lib/kcluster")


class Debian13Swapped(Debian13):
    rust_tools = {CONTROL: False, WORKER: True}


@unittest.skipUnless(PUBLISHED.is_dir(), f"{OPTIONAL}the published manifests are not in ../shared/manifests")
class CalicoRecipe(unittest.TestCase):
    """Debian 12 that calls itself Ubuntu 22.04."""

    def test_word_by_word_until_cri_o_is_missed(self):
        lab = own_lab(type(self), "liverecipe")
        node = lab.node(CONTROL).up(None, System(BARE, tools=True))
        node.push(b'ID=ubuntu\nVERSION_ID="22.04"\nVERSION_CODENAME=jammy\n', "/usr/lib/os-release")
        self.assertRegex(sh(node, "apt-get update -q; apt-config dump"), 'APT::Install-Recommends "(1|true)"')
        bring_package(node)
        internet = Internet(self.addClassCleanup, lab, [node])
        internet.publish_packages(KUBERNETES)
        repository.publish_cri_o(internet.served, internet.key, KUBERNETES.rpartition(".")[0])
        page = (DOCS / "install.md").read_text()
        *set_up, init = lines_to_type("Install the package", page) + lines_to_type("CRI-O and Calico", page)
        for path in (PUBLISHED / "calico-v3.32.1").iterdir():
            internet.publish(f"https://{GITHUB}/{RELEASES['calico-v3.32.1']}/{path.name}", path.read_bytes())
        for line in set_up:
            node.exec(["bash", "-c", line], b"y\n", 600).check()
        self.assertEqual(sh(node, "which crio containerd kubelet crictl || true").count("\n"), 3)
        stopped = node.exec(["bash", "-c", f"{init}:v3.32.1"], timeout=600)  # whose manifests are at hand
        self.assertIn("using Calico v3.32.1", stopped.err)
        expected = ["CRI"] if is_unified() else ["SystemVerification", "CRI"]
        self.assertEqual(re.findall(r"\[ERROR\] (\w+):", stopped.err), expected, stopped.err)
        self.assertIn("crio.sock", stopped.err)
