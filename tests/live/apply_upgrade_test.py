"""`kcluster apply` upgrades three control planes and a worker from the etcd that the previous version really has, is
killed on the way, and rolls them back."""

from kclab.parts.chosen import CURRENT, PREVIOUS
from kclab.parts.images import ETCD_STEP_ARCHIVE
from kclab.parts.versions import ETCD_OF, ETCD_STEP
from kclab.seed import bring_images, bring_programs
from kclab.settings import CACHE, CONTROL_PLANES
from live.apply_test import EVENTS, Applying
from live.changes import kcluster, result, sh
from live.clusters import own_lab
from live.internet import Internet
from live.protected_site import FROM_FILE, ProtectedSite
from live.ssh_site import VIRTUAL_IP
from live.strike import at_action, at_phase, kill_at, strike
from servers import registry

IMAGE = f"registry.k8s.io/etcd:{ETCD_STEP}-0"
STEP = f"upgrade etcd to {ETCD_STEP}-0 first"


class UpgradeOfThree(Applying):
    @classmethod
    def setUpClass(cls):
        cls.site = ProtectedSite(own_lab(cls, "liveapplyup"), (*CONTROL_PLANES, "cka-worker1"), PREVIOUS)
        *cls.control_planes, cls.worker = cls.site.nodes
        cls.first = cls.control_planes[0]
        cls.internet = Internet(cls.addClassCleanup, cls.site.lab, cls.site.nodes)
        for node in cls.site.nodes:
            sh(node, "systemctl restart containerd")  # to read the certificate
        for node in cls.control_planes:
            bring_images(node, CURRENT)
        cls.site.document["endpoint"] = {"virtualIP": VIRTUAL_IP}
        cls.site.apply()
        cls.internet.publish_packages(PREVIOUS, CURRENT)
        cls.internet.publish_images(CURRENT)
        cls.site.version = CURRENT

    def assert_members_run(self, version):
        members = result(self.first, "etcd", "status")["etcd"]["members"]
        self.assertEqual([each["version"] for each in members], [version] * 3)

    def bundle(self):
        made = kcluster(self.first, "bundle", "create", "--kubernetes-version", CURRENT, "--output=images.tar").check()
        self.site.laptop.push(self.first.folder / "upper/root/images.tar", "images.tar")
        sh(self.first, "rm images.tar")
        return made.err

    def test_1_a_registry_without_the_image_stops_it_before_any_restart(self):
        before = [sh(node, "pgrep -x etcd") for node in self.control_planes]
        self.assertIn(IMAGE, self.site.refused().partition("error:")[2])
        self.assertEqual([sh(node, "pgrep -x etcd") for node in self.control_planes], before)
        self.assert_members_run(ETCD_OF[PREVIOUS])

    def test_2_a_bundle_without_it_is_refused_and_the_remedy_works(self):
        registry.publish_image(self.internet.served, CACHE / ETCD_STEP_ARCHIVE)
        self.site.document["install"] = "bundle images.tar"
        self.addCleanup(self.site.document.pop, "install")
        for node in self.site.nodes:
            sh(node, "cp /usr/bin/kubelet /root")
            self.addCleanup(sh, node, "mv /root/kubelet /usr/bin")
            bring_programs(node, CURRENT)
        remedy = f"kcluster config images pull --image {IMAGE}"
        self.assertIn(remedy, self.bundle())
        self.assertIn(remedy, self.site.refused("--dry-run"))
        sh(self.first, remedy)
        self.assertNotIn(remedy, self.bundle())
        steps = [line for line in self.site.apply("--dry-run") if "upgrade" in line]
        self.assertEqual(steps[:3], [f"{name}: {STEP}" for name in CONTROL_PLANES])

    def test_3_it_goes_on_after_a_crash_in_the_etcd_step_and_a_kill_and_loses_no_write(self):
        def crash(event):
            if at_phase("health")(event):
                sh(self.first, "pkill -KILL -f '[e]tcd-image-tag'")

        self.site.write()
        with self.site.writing("meanwhile") as acknowledged:
            self.assertEqual(strike(self.site.laptop, EVENTS, crash).code, 1)
            with self.internet.switched_off():  # all was fetched before the first node changed
                steps = [line.partition(": ")[2] for line in self.site.apply("--dry-run") if "etcd" in line]
                self.assertEqual(steps, ["finish the upgrade of etcd", STEP, STEP])
                kill_at(self.site.laptop, EVENTS, at_phase("control-plane/swap"))
                self.site.apply()
        self.assert_ready()
        self.assert_members_run(ETCD_OF[CURRENT])
        data = self.site.data()
        self.assertEqual({name: data[name][1] for name in acknowledged}, acknowledged)
        self.assertEqual(self.site.apply("--dry-run"), [])
        logs = "".join(sh(node, "cat /var/log/kcluster/*upgrade*") for node in self.control_planes)
        self.assertIn("forwarded the virtual IP", logs)

    def test_4_it_is_rolled_back_with_its_kubelets_after_a_kill(self):
        rollback, data = ["upgrade", "rollback", *FROM_FILE, "--yes"], self.site.data()
        self.site.version = PREVIOUS
        self.site.write()
        kill_at(self.site.laptop, ["kcluster", *rollback, "--progress=json"], at_action("roll the control plane back"))
        self.site.drive(*rollback)
        self.site.await_health()
        self.assert_ready(PREVIOUS)
        self.assertEqual((self.site.apply(), self.site.data()), ([], data))
