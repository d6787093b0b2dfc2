"""One control plane grows to three behind a virtual IP, with a worker, encrypted Secrets and backups in a bucket. They
are upgraded across a minor version, rolled back, lost and restored, and most commands are killed once."""

import base64
import re
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

import yaml

import real_servers
from kclab.cluster import Cluster, configured
from kclab.parts.chosen import CURRENT, ETCD_STEP, NAME, PREBUILT_STEP, PREVIOUS
from kclab.parts.images import etcd_archive
from kclab.parts.versions import ETCD_OF, ETCDS_ON_PATH
from kclab.seed import bring_archive, bring_etcd_step, bring_images, bring_programs
from kclab.settings import CACHE, CONTROL_PLANES, WORKERS
from kclab.shell import wait
from live.apply_test import EVENTS, Applying
from live.apply_together_test import ENCRYPTED
from live.changes import kcluster, result, sh
from live.clusters import own_lab
from live.internet import Internet
from live.protected_site import FROM_FILE, PREFIX, RESTORE, ProtectedSite
from live.recovery_test import TIMER, Recovering
from live.shared_cluster import SharedCluster, once
from live.ssh_site import FILE, VIRTUAL_IP
from live.strike import at_action, at_phase, kill_at, strike
from servers import registry

STEP_IMAGE = f"registry.k8s.io/etcd:{ETCD_STEP}-0"
STEP = f"upgrade etcd to {ETCD_STEP}-0 first"
# The control planes that kcluster joins get this etcd, which may be a later patch release than kubeadm's.
JOINERS_ETCD = "3.5.24" if NAME == PREBUILT_STEP else ETCD_OF[PREVIOUS]


def bring_the_joiners_etcd(node):
    if ETCD_OF[PREVIOUS] != JOINERS_ETCD:
        bring_archive(node, CACHE / etcd_archive(JOINERS_ETCD))


class OnThreeControlPlanes(SharedCluster, Recovering, Applying):
    @classmethod
    def setUpClass(cls):
        cls.site = site = ProtectedSite(own_lab(cls, "liveha"), (*CONTROL_PLANES, WORKERS[0]), PREVIOUS)
        site.protect(cls.enterClassContext, changes=True)
        cls.internet = Internet(cls.addClassCleanup, site.lab, site.nodes)
        for node in site.nodes:
            sh(node, "systemctl restart containerd")  # to read the certificate
        for node in site.named("control-plane"):
            bring_the_joiners_etcd(node)
        cls.create_the_first_control_plane()
        site.document["endpoint"] = {"virtualIP": VIRTUAL_IP}
        site.settings = ENCRYPTED
        site.apply()

    @classmethod
    def create_the_first_control_plane(cls):
        """With kubeadm, because kcluster creates no cluster of a version that has ended."""
        first, config = cls.site.nodes[0], cls.site.lab.folder / "kubeadm.yaml"
        secretbox = {"keys": [{"name": "first", "secret": base64.b64encode(bytes(range(32))).decode()}]}
        keys = {"apiVersion": "apiserver.config.k8s.io/v1", "kind": "EncryptionConfiguration"}
        keys["resources"] = [{"resources": ["secrets"], "providers": [{"secretbox": secretbox}]}]
        first.push(yaml.dump(keys).encode(), "/etc/kubernetes/encryption/config.yaml", "0600")
        config.write_text(configured(first, PREVIOUS).decode().replace("\nnetworking:", f"\n{ENCRYPTED}\nnetworking:"))
        if code := Cluster(cls.site.lab, first, "kubeadm").init(PREVIOUS, config):
            raise AssertionError(f"kubeadm init ended with {code}")

    @property
    def cluster(self):
        return self.site.first

    @property
    def control_planes(self):
        return self.site.named("control-plane")

    @once
    def publish_the_new_version(self):
        for node in self.control_planes:
            bring_images(node, CURRENT)
        self.internet.publish_packages(PREVIOUS, CURRENT)
        self.internet.publish_images(CURRENT)

    def publish_the_step(self):
        registry.publish_image(self.internet.served, CACHE / etcd_archive(ETCD_STEP))

    def member_versions(self):
        return sorted(each["version"] for each in result(self.cluster.control, "etcd", "status")["etcd"]["members"])


class Upgrades:
    """From the etcd that the previous version really has, which needs a step on the way."""

    @once
    def test_the_upgrade_goes_on_after_a_crash_in_the_etcd_step_and_a_kill_and_loses_no_write(self):
        def crash(event):
            if at_phase("health")(event):
                sh(self.cluster.control, "pkill -KILL -f '[e]tcd-image-tag'")

        self.publish_the_new_version()
        self.publish_the_step()
        self.site.version = CURRENT
        self.site.write()
        with self.site.writing("meanwhile") as acknowledged:
            self.assertEqual(strike(self.site.laptop, EVENTS, crash).code, 1)
            with self.internet.switched_off():  # all was fetched before the first node changed
                steps = [line.partition(": ")[2] for line in self.site.apply("--dry-run") if "etcd" in line]
                self.assertEqual(steps, ["finish the upgrade of etcd", STEP, STEP])
                kill_at(self.site.laptop, EVENTS, at_phase("control-plane/swap"))
                self.site.apply()
        self.assert_ready(CURRENT)
        self.assertEqual(self.member_versions(), [ETCD_OF[CURRENT]] * 3)
        self.assert_kept(acknowledged)
        self.assertEqual(self.site.apply("--dry-run"), [])
        logs = "".join(sh(node, "cat /var/log/kcluster/*upgrade*") for node in self.control_planes)
        self.assertIn("forwarded the virtual IP", logs)
        for node in self.control_planes:  # see snapshot_young_etcd_log()
            self.assertEqual(sh(node, "grep -h 'downgrade detected' /var/log/pods/*_etcd-*/etcd/* || true"), "")

    def test_the_upgrade_is_rolled_back_with_its_kubelets_and_etcd_after_a_kill(self):
        self.test_the_upgrade_goes_on_after_a_crash_in_the_etcd_step_and_a_kill_and_loses_no_write()
        rollback, data = ["upgrade", "rollback", *FROM_FILE, "--yes"], self.site.data()
        self.site.version = PREVIOUS
        self.site.write()
        kill_at(self.site.laptop, ["kcluster", *rollback, "--progress=json"], at_action("roll the control plane back"))
        self.assertNotIn("changed since", self.site.run(*rollback).check().err)
        self.site.await_health()
        self.assert_ready(PREVIOUS)
        self.assertEqual(self.member_versions(), [ETCDS_ON_PATH[ETCD_STEP]] * 3)
        for node in self.control_planes:
            self.assertIn(f"kube-apiserver:{PREVIOUS}", sh(node, "cat /etc/kubernetes/manifests/kube-apiserver.yaml"))
        self.assertEqual((self.site.apply(), self.site.data()), ([], data))
        kcluster(self.cluster.control, "check", "--timeout=2m").check()


class Losses:
    """recovery_test.py has more."""

    def reinstall(self, name, address=None):
        node = self.site.reinstall(name, address)
        bring_the_joiners_etcd(node)
        bring_etcd_step(node)  # a rollback keeps it

    def empty_the_bucket(self):
        self.site.store.rclone("purge", f"store:{real_servers.BUCKET}/{PREFIX}").check()

    def test_the_control_planes_take_one_backup_between_them(self):
        self.empty_the_bucket()
        with ThreadPoolExecutor() as pool:
            list(pool.map(lambda node: sh(node, TIMER), self.control_planes))
        (name,) = self.site.store.backups(PREFIX)
        for node in self.control_planes:
            self.assertIn(name, result(node, "status")["backup"]["file"])

    def test_all_three_come_back_on_blank_machines_at_new_addresses_from_the_bucket_alone(self):
        (worker,) = self.site.named("worker")
        pod = self.site.run_workload(worker)
        self.back_up("last")
        self.site.kubectl("create", "configmap", "after-the-backup")
        backed_up = self.site.data()
        # Another control plane continues. Its first run may only take note of what the others have saved.
        sh(self.control_planes[-1], "for run in 1 2 3; do systemctl start kcluster-etcd-changes.service; done")
        self.site.destroy(*CONTROL_PLANES)
        for number, name in enumerate(CONTROL_PLANES, 31):
            self.reinstall(name, f"192.168.1.{number}")
        planned = self.site.drive(*RESTORE, "--dry-run")["plan"]
        self.assertLessEqual(set(CONTROL_PLANES), {each["machine"] for each in planned})
        for node in self.control_planes:
            sh(node, "test ! -e /etc/kubernetes/pki")
        self.restore_killed_at(["restore the control plane", "share the virtual IP"])
        self.site.drive(*RESTORE)
        self.assertEqual(self.site.data(), backed_up)
        self.assert_whole()
        self.assertEqual(sh(worker, "pgrep -x web"), pod)

    def test_the_virtual_ips_holder_is_lost_and_replaced_only_on_the_users_word(self):
        (lost,) = self.site.holders()
        self.site.kubectl("label", "node", lost, "rack=7")
        with self.site.writing("replaced") as acknowledged:
            self.site.destroy(lost)
            write = ("annotate", "namespace/default", "failover=done", "--overwrite", "--request-timeout=10s")
            wait("a write through the virtual IP", 120, lambda: self.cluster.kubectl(*write).ok, 2)
            self.empty_the_bucket()
            sh(self.cluster.control, TIMER)
            self.assertEqual(len(self.site.store.backups(PREFIX)), 1)
            self.reinstall(lost)
            self.assert_all_name(f"kcluster apply -f {FILE} --replace {lost}")
            self.site.apply("--replace", lost)
        self.assertIn("rack=7", self.site.kubectl("get", "node", lost, "--show-labels"))
        self.assert_kept(acknowledged)
        self.assert_whole()

    def test_after_the_loss_of_the_quorum_the_survivor_recovers_without_the_file(self):
        data = self.site.data()
        survivor, *lost = self.control_planes
        self.assertIn("has its quorum", kcluster(survivor, "etcd", "restore", "--from-member", "--force").err)
        self.site.destroy(*(node.name for node in lost))
        survivor.kill()
        survivor.up()
        self.site.forget_neighbours()
        refusal = kcluster(survivor, "etcd", "restore", "--from-member").err
        kcluster(
            survivor, *re.search("kcluster (etcd restore --from-member .*)", refusal)[1].split(), "--force"
        ).check()
        for node in lost:
            del self.site.machines[node.name]
        self.site.apply("--prune")
        self.assertEqual(self.site.data(), data)
        self.assert_whole()


@real_servers.required
class HighAvailability(Upgrades, Losses, OnThreeControlPlanes):
    pass


@real_servers.required
class WithoutEtcdsStep(OnThreeControlPlanes):
    def bundle(self):
        first = self.cluster.control
        made = kcluster(first, "bundle", "create", "--kubernetes-version", CURRENT, "--to=images.tar").check()
        self.site.laptop.push(first.folder / "upper/root/images.tar", "images.tar")
        sh(first, "rm images.tar")
        return made.err

    def test_a_registry_without_the_steps_image_stops_an_upgrade_before_any_restart(self):
        self.publish_the_new_version()
        self.enterContext(mock.patch.object(self.site, "version", CURRENT))
        before = [sh(node, "pgrep -x etcd") for node in self.control_planes]
        self.assertIn(STEP_IMAGE, self.site.refused().partition("error:")[2])
        self.assertEqual([sh(node, "pgrep -x etcd") for node in self.control_planes], before)
        self.assertEqual(self.member_versions(), [ETCD_OF[PREVIOUS], JOINERS_ETCD, JOINERS_ETCD])

    def test_a_bundle_without_the_steps_image_is_refused_and_the_remedy_works(self):
        self.publish_the_new_version()
        self.publish_the_step()
        self.enterContext(mock.patch.object(self.site, "version", CURRENT))
        self.enterContext(mock.patch.dict(self.site.document, install="bundle images.tar"))
        for node in self.site.nodes:
            sh(node, "cp /usr/bin/kubelet /root")
            self.addCleanup(sh, node, "mv /root/kubelet /usr/bin")
            bring_programs(node, CURRENT)
        remedy = f"kcluster config images pull --image {STEP_IMAGE}"
        self.assertIn(remedy, self.bundle())
        self.assertIn(remedy, self.site.refused("--dry-run"))
        sh(self.cluster.control, remedy)
        self.assertNotIn(remedy, self.bundle())
        steps = [line for line in self.site.apply("--dry-run") if "upgrade" in line]
        self.assertEqual(steps[:3], [f"{name}: {STEP}" for name in CONTROL_PLANES])
