"""What a released kcluster stored still opens, and what it left unfinished is continued or rolled back."""

import re
from contextlib import contextmanager
from pathlib import Path

from extent import long
from kclab.cluster import configured
from kclab.parts import released
from kclab.parts.versions import CURRENT, FIRST_RELEASE, PREBUILT, PREVIOUS, SECOND_RELEASE
from kclab.seed import bring_images
from kclab.settings import CACHE, KCLUSTER
from kclab.shell import run
from live.changes import process, result, sh
from live.clusters import provide, unmade
from live.sequences import MANIFESTS, Sequences
from live.strike import at_phase, strike

KEY = "--key-file /root/key"


def bring_libraries(node, program):
    """The quick build of a release does not carry its libraries, as the package does."""
    needed = re.findall(r"=> (/\S+)", run(["ldd", str(program)]).check().out)
    for path in sh(node, f"for path in {' '.join(needed)}; do test -e $path || echo $path; done").split():
        node.push(Path(path), path)


class Released:
    """The tests go on from one another. The release `commit` upgrades from Kubernetes `old` to `new`."""

    @classmethod
    def setUpClass(cls):
        for group in (cls.commit, cls.new):
            provide(group)
        cls.program = CACHE / released.program(cls.commit)
        cls.upgrade = f"upgrade apply {cls.new} --yes --ignore-preflight-errors=SystemVerification"
        cls.cluster = unmade(cls, f"live{cls.commit}", version=cls.old)
        cls.control = cls.cluster.control
        cls.control.push(bytes(range(32)), "/root/key", "0600")
        bring_images(cls.control, cls.new)
        bring_libraries(cls.control, cls.program)

    @contextmanager
    def released(self):
        self.control.push(self.program, "/usr/bin/kcluster", "0755")
        yield
        self.control.push(KCLUSTER, "/usr/bin/kcluster", "0755")

    def leave_unfinished(self, command, phase):
        with self.released():
            struck = strike(self.control, ["kcluster", *command.split(), "--progress=json"], at_phase(phase))
        self.assertTrue(struck.killed, struck.words)

    def assert_runs(self, version):
        self.assertIn(f"kube-apiserver:{version}", sh(self.control, f"cat {MANIFESTS}/kube-apiserver.yaml"))
        self.assertIsNone(result(self.control, "history")["unfinished"])
        self.cluster.wait_settled()
        self.assert_readable("old")

    def test_1_its_init_is_continued(self):
        self.control.push(configured(self.control, self.old), "/root/cluster.yaml")
        init = " ".join([*self.cluster.init_command()[1:], "--encrypt-secrets"])
        self.leave_unfinished(init, "kubelet-start")
        self.run_(init)
        self.store("old")
        self.assert_runs(self.old)

    def test_2_its_backups_and_bundle_open(self):
        with self.released():
            self.run_("etcd backup /root/plain.tar")
            self.run_(f"etcd backup /root/sealed.tar --encrypt {KEY}")
            self.run_(f"bundle create --kubernetes-version {self.old} --output /root/bundle.tar")
        for check in (
            "etcd verify /root/plain.tar",
            f"etcd verify /root/sealed.tar {KEY}",
            "bundle verify /root/bundle.tar",
        ):
            self.assertIn(self.old, self.run_(check).out)
        self.store("later")
        self.run_(f"etcd restore /root/sealed.tar {KEY} --force")
        self.assert_readable("old", gone=["later"])

    def test_3_its_restore_is_continued_and_undone(self):
        self.store("meanwhile")
        self.leave_unfinished("etcd restore /root/plain.tar --force", "etcd")
        self.assertIn("restore of /root/plain.tar", result(self.control, "history")["unfinished"]["message"])
        self.run_("etcd restore /root/plain.tar --force")
        self.assert_readable("old", gone=["meanwhile"])
        self.run_("etcd restore --undo --force --discard-writes")
        self.assert_readable("old", "meanwhile")

    def test_5_its_upgrade_is_continued_and_rolled_back(self):
        self.run_("pod-network remove")
        with self.released():
            self.run_("pod-network install")  # with its timer
        self.leave_unfinished(self.upgrade, "control-plane/health")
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
        self.assertIn("contains only etcd's snapshot", self.run_(f"etcd verify {archive}").err)
        self.store("since")
        self.run_(f"etcd restore {archive} --force")
        self.assert_readable("old", gone=["since"])
        self.cluster.wait_settled()


@long
class FirstReleaseData(Released, Sequences):
    commit, (old, new) = FIRST_RELEASE, PREBUILT


@long
class SecondReleaseData(Released, Sequences):
    """It also had `reconfigure` and `certs rotate-ca`."""

    commit, old, new = SECOND_RELEASE, PREVIOUS, CURRENT

    def test_4_its_change_is_continued_and_rolled_back(self):
        change = "reconfigure apply --yes --set scheduler.extraArgs.v=3"
        self.leave_unfinished(change, "health")
        self.assert_refused(self.control, self.upgrade.split(), "was interrupted on this node")
        self.run_(change)
        self.assertIn("--v=3", process(self.control, "kube-scheduler"))
        self.run_("reconfigure rollback --yes")
        self.assertNotIn("--v=3", process(self.control, "kube-scheduler"))
        self.assert_runs(self.old)

    def test_7_its_ca_rotation_is_finished_and_still_rules_out_a_rollback(self):
        rotate = "certs rotate-ca --yes --ignore-workloads"
        with self.released():
            self.run_(self.upgrade)
            self.run_(f"{rotate} front-proxy")
        self.assert_refused(self.control, ["upgrade", "rollback", "--yes"], "has run since the upgrade")
        stages = [result(self.control, *rotate.split())["rotation"]["stage"] for _ in range(3)]
        self.assertEqual(stages, ["sign", "drop", "done"])
        self.assert_runs(self.new)
