"""Living with an offline cluster: images get lost, are imported by hand, and a worker is off."""

import os
import random
import re
import unittest

from kclab import web
from kclab.parts.chosen import CURRENT, PREVIOUS
from kclab.parts.images import WEB_ARCHIVE, WEB_TAG
from kclab.settings import CACHE, CONTROL, WORKERS
from kclab.shell import wait
from live import image_store
from live.changes import kcluster, sh
from live.clusters import own_lab
from live.offline_site import CREATE, OfflineSite, remedy_in
from live.protected_site import FROM_FILE
from live.ssh_site import APPLY
from servers import registry

TOOL = "registry.k8s.io/example/tool:1"
REBOOT = ("reboot", *FROM_FILE, "--dry-run")
BROKEN_PACKAGE = """mkdir -p /root/half/DEBIAN; cd /root
printf 'Package: half\\nVersion: 1\\nArchitecture: all\\nDepends: nowhere\\n' >half/DEBIAN/control
dpkg-deb -b half; ! dpkg -i half.deb"""


class OfflineImages(unittest.TestCase):
    """The tests build on each other."""

    @classmethod
    def setUpClass(cls):
        cls.site = site = OfflineSite(cls.addClassCleanup, own_lab(cls, "liveimages"), [CONTROL, *WORKERS])
        cls.control, cls.worker, cls.other = site.nodes
        registry.publish_small_image(site.internet.served, TOOL)
        site.create_bundle(f"{CREATE} --image {TOOL}")

    def refusal(self, *words):
        done = self.site.run(*words)
        self.assertEqual(done.code, 2, done)
        return done.err

    def assert_no_pod_lacks_its_image(self):
        def stuck():
            rows = self.site.kubectl("get", "pods", "-A", "-o", "wide", "--no-headers").splitlines()
            return [row for row in rows if re.search("ErrImage|ImagePull|ContainerCreating|Pending", row)]

        wait("all pods to start", 90, lambda: not stuck(), 2)

    def test_1_faults_of_a_machine_are_not_blamed_on_the_bundle(self):
        sh(self.worker, BROKEN_PACKAGE)
        said = self.refusal(*APPLY)
        self.assertRegex(said, "(?s)packages that it already has are broken.*half.*a new bundle would not help")
        sh(self.worker, "dpkg --remove half")
        self.site.apply()

    def test_2_no_drain_moves_a_pod_whose_image_was_imported_by_hand(self):
        web.bring(self.worker)
        self.site.kubectl("cordon", self.other.name)
        self.site.kubectl("create", "deployment", "web", f"--image={WEB_TAG}")
        self.site.kubectl("rollout", "status", "deployment/web", "--timeout=60s")
        self.site.kubectl("uncordon", self.other.name)
        said = self.refusal(*REBOOT)
        self.assertRegex(said, f"{self.other.name}.*neither that node nor the bundle has .*{WEB_TAG}")
        self.site.laptop.push(CACHE / WEB_ARCHIVE, "/root/web.tar")
        self.site.create_bundle(f"{remedy_in(said)} --image /root/web.tar")
        self.assertRegex(self.site.run(*REBOOT).check().out, f"{self.other.name} +load the bundle's images")

    def test_3_only_apply_replaces_the_content_of_a_tag_and_its_plan_says_so(self):
        before = image_store.named(self.other)[TOOL]
        registry.publish_small_image(self.site.internet.served, TOOL, b"another content")
        self.site.create_bundle(f"{CREATE} --image {TOOL} --image /root/web.tar")
        self.site.drive("certs", "recover", *FROM_FILE)
        self.assertEqual(image_store.named(self.other)[TOOL], before)
        self.assertRegex(" ".join(self.site.apply("--skip-check")), f"replace the content of [^:]*{TOOL}")
        self.assertNotEqual(image_store.named(self.other)[TOOL], before)

    def test_4_a_sandbox_image_that_only_the_runtime_names_is_missed_and_brought_back(self):
        own, node = "registry.k8s.io/pause:3.6", self.worker
        pause = next(name for name in image_store.named(node) if "/pause:" in name)
        image_store.ctr(node, "images", "tag", pause, own).check()
        sh(node, f"sed -i 's|{pause}|{own}|' /etc/containerd/config.toml; systemctl restart containerd")
        self.assertIn(f"starts every pod with {own}, which nothing could bring back", self.site.run(*APPLY).check().err)
        image_store.ctr(self.other, "images", "rm", pause).check()
        self.assertRegex(kcluster(self.other, "doctor").out, r"(?s)\(sandbox-image\).*from\s+a\s+bundle")
        image_store.ctr(node, "images", "rm", own).check()
        self.assertIn(own, self.refusal(*REBOOT))
        manifests = self.site.internet.served / "registry.k8s.io/v2/pause/manifests"
        (manifests / "3.6").write_bytes((manifests / pause.rpartition(":")[2]).read_bytes())
        self.site.create_bundle(remedy_in(self.refusal(*APPLY)))
        self.site.apply()
        self.assertEqual(kcluster(node, "doctor").code, 0)

    def test_5_a_worker_that_misses_an_upgrade_takes_no_pods_until_it_has_the_images(self):
        site = self.site
        site.version = CURRENT
        site.create_bundle(remedy_in(self.refusal(*APPLY)))
        self.assertRegex(site.run("bundle", "verify", "/root/site.tar").out, f"(?s){TOOL}")
        self.assertIn("it is Ready but takes no part", self.refusal(*APPLY, "--except", self.other.name))
        self.other.down()
        wait("NotReady", 90, lambda: "NotReady" in site.kubectl("get", "node", self.other.name), 2)
        site.run(*APPLY, "--skip-check", "--except", self.other.name).check()
        self.other.up()
        site.forget_neighbours()
        site.kubectl("wait", "--for=condition=Ready", f"node/{self.other.name}", "--timeout=2m")
        site.kubectl("scale", "deployment/web", "--replicas=4")
        site.kubectl("rollout", "status", "deployment/web", "--timeout=60s")
        self.assertNotIn(self.other.name, site.kubectl("get", "pods", "-o", "wide"))
        self.assertRegex(kcluster(self.control, "status").out, f"{self.other.name}: .*takes no new pods")
        self.assertIn(f"{self.other.name}: let it take pods again", site.apply())
        self.assertNotIn("kcluster.dev/missing-images", site.kubectl("get", "nodes", "-o", "json"))
        self.assert_no_pod_lacks_its_image()

    def lose_images(self, dice):
        for node in self.site.nodes:
            names = sorted(image_store.named(node))
            image_store.ctr(node, "images", "rm", *dice.sample(names, len(names) // 2)).check()

    def test_6_each_command_copes_with_images_that_are_lost_at_random(self):
        seed = os.environ.get("KCLUSTER_SEED", "94")
        dice = random.Random(seed)
        for words in (("certs", "renew", "all", *FROM_FILE), APPLY):
            with self.subTest(seed=seed, command=words):
                self.lose_images(dice)
                self.site.run(*words).check()
        self.assert_no_pod_lacks_its_image()
        self.lose_images(dice)
        unused = [name for name in image_store.named(self.control) if re.search(f"/etcd:|:{PREVIOUS}", name)]
        image_store.ctr(self.control, "images", "rm", *unused).check()
        self.site.drive("upgrade", "rollback", *FROM_FILE, "--yes")
        self.assertIn(PREVIOUS, self.site.kubectl("get", "--raw=/version"))
        self.assert_no_pod_lacks_its_image()
