"""What a released kcluster stored still opens, and what it left unfinished is continued or rolled back."""

import unittest

from kclab.cluster import Cluster
from kclab.parts import prebuilt
from kclab.parts.versions import (
    FIFTH_RELEASE,
    FIRST_RELEASE,
    FOURTH_RELEASE,
    SECOND_RELEASE,
    SIXTH_RELEASE,
    THIRD_RELEASE,
)
from kclab.seed import bring_images
from kclab.settings import CONTROL
from live.changes import process, result, sh
from live.clusters import booted, own_lab
from live.sequences import MANIFESTS, Sequences
from released.recording import CHANGE, INIT, KEY, ROTATE, UNDONE, Recording, await_control_plane, upgrade_to


class Released:
    """A test that does not start from a state of the release `commit` goes on from the one before."""

    @classmethod
    def setUpClass(cls):
        cls.recording = Recording(cls, cls.commit)
        cls.old, cls.new = cls.recording.old, cls.recording.new
        cls.upgrade = upgrade_to(cls.new)
        lab = own_lab(cls, f"live{cls.commit}")
        cls.cluster = Cluster(lab, lab.node(CONTROL))
        cls.control = cls.cluster.control

    def start_from(self, state):
        self.control.forget()
        booted(self.cluster.lab, CONTROL, self.old)
        if state in ("deferred", "upgrade", "rotation"):
            bring_images(self.control, self.new)
        self.recording.boot(state, self.control)

    def assert_runs(self, version):
        self.assertIn(f"kube-apiserver:{version}", sh(self.control, f"cat {MANIFESTS}/kube-apiserver.yaml"))
        self.assertIsNone(result(self.control, "history")["unfinished"])
        self.cluster.wait_settled()
        self.assert_readable("old")

    def test_1_its_init_is_continued(self):
        self.start_from("init")
        self.run_(INIT)
        self.store("old")
        self.assert_runs(self.old)
        ca = "etc/kubernetes/pki/ca.crt"
        self.assertEqual(self.control.read(f"/{ca}"), (self.recording.directory / "init" / ca).read_bytes())

    def test_2_its_restore_is_continued_and_undone(self):
        self.start_from("restore")
        self.assertIn("restore of /root/plain.tar", result(self.control, "history")["unfinished"]["message"])
        self.run_("etcd restore /root/plain.tar --force")
        self.assert_readable("old", gone=["meanwhile"])
        self.run_("etcd restore --undo --force --discard-writes")
        self.assert_readable("old", "meanwhile")

    def test_3_its_backups_and_bundle_open(self):
        for check in (
            "etcd verify /root/plain.tar",
            f"etcd verify /root/sealed.tar {KEY}",
            "bundle verify /root/bundle.tar",
        ):
            self.assertIn(self.old, self.run_(check).out)
        self.run_("bundle load /root/bundle.tar")
        self.assertIn(f"small.test/kube-apiserver:{self.old}", sh(self.control, "ctr -n k8s.io images ls -q"))
        self.run_(f"etcd restore /root/sealed.tar {KEY} --force")
        self.assert_readable("old", gone=["meanwhile"])

    def test_5_its_upgrade_is_continued_and_rolled_back(self):
        self.start_from("upgrade")
        self.await_api()
        self.assert_refused(self.control, ["encryption", "rotate"], "an upgrade of this node is unfinished")
        self.run_(self.upgrade)
        self.assert_runs(self.new)
        sh(
            self.control,
            "test ! -e /etc/systemd/system/kcluster-pod-network.timer; systemctl is-active kcluster-pod-network",
        )
        self.run_("upgrade rollback --yes")
        self.assert_runs(self.old)

    def test_6_its_upgrade_archive_says_what_it_lacks_and_restores_the_data(self):
        archive = result(self.control, "upgrade", "status")["upgrade"]["backup"]
        lacks_files = "contains only etcd's snapshot" in self.run_(f"etcd verify {archive}").err
        self.assertEqual(lacks_files, self.commit in (FIRST_RELEASE, SECOND_RELEASE))
        self.store("since")
        self.run_(f"etcd restore {archive} --force")
        self.assert_readable("old", gone=["since"])
        self.cluster.wait_settled()


class SinceTheSecond(Released):
    """These also had `reconfigure` and `certs rotate-ca`."""

    def test_4_its_change_is_continued_and_rolled_back(self):
        self.start_from("change")
        self.await_api()
        self.assert_refused(self.control, self.upgrade.split(), "was interrupted on this node")
        self.run_(CHANGE)
        self.assertIn("--v=3", process(self.control, "kube-scheduler"))
        self.run_("reconfigure rollback --yes")
        self.assertNotIn("--v=3", process(self.control, "kube-scheduler"))
        self.assert_runs(self.old)

    def test_7_its_ca_rotation_is_finished_and_still_rules_out_a_rollback(self):
        self.start_from("rotation")
        await_control_plane(self.cluster)
        self.assert_refused(self.control, ["upgrade", "rollback", "--yes"], "has run since the upgrade")
        stages = [result(self.control, *ROTATE.split())["rotation"]["stage"] for _ in range(3)]
        self.assertEqual(stages, ["sign", "drop", "done"])
        self.assert_runs(self.new)


class SinceTheThird(SinceTheSecond):
    def test_8_its_history_is_listed(self):
        history = self.run_("history").out
        for command in ("init", "etcd restore", "reconfigure apply", "upgrade apply"):
            self.assertIn(command, history)


@unittest.skipUnless(prebuilt.available(), "micromamba is not installed")
class FirstReleaseData(Released, Sequences):
    commit = FIRST_RELEASE


class SecondReleaseData(SinceTheSecond, Sequences):
    commit = SECOND_RELEASE


class ThirdReleaseData(SinceTheThird, Sequences):
    commit = THIRD_RELEASE


@unittest.skipUnless(prebuilt.available(), "micromamba is not installed")
class SinceTheFourth(SinceTheThird):
    def test_9_the_rollback_of_its_change_undoes_the_users_phase_that_it_ran(self):
        self.start_from("change")
        self.await_api()
        self.assertFalse(self.control.exec(["test", "-e", UNDONE]).ok)
        self.run_("reconfigure rollback --yes")
        sh(self.control, f"test -e {UNDONE}")
        self.assert_runs(self.old)


class FourthReleaseData(SinceTheFourth, Sequences):
    commit = FOURTH_RELEASE


class SinceTheFifth(SinceTheFourth):
    def test_9b_the_addons_that_its_upgrade_deferred_catch_up(self):
        self.start_from("deferred")
        await_control_plane(self.cluster)
        warning = f"an upgrade has left kube-proxy {self.old}"
        self.assertIn(warning, self.run_("status -o json").out)
        self.run_(self.upgrade)
        self.assertNotIn(warning, self.run_("status -o json").out)
        daemons = self.cluster.kubectl("get", "daemonsets", "-n", "kube-system", "-o", "wide").check().out
        self.assertIn(f"kube-proxy:{self.new}", daemons)


class FifthReleaseData(SinceTheFifth, Sequences):
    commit = FIFTH_RELEASE


class SixthReleaseData(SinceTheFifth, Sequences):
    commit = SIXTH_RELEASE
