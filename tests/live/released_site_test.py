"""A cluster that a released kcluster made from a file is driven by today's, from the same file."""

import json

import real_servers
from kclab.parts.versions import SECOND_RELEASE, THIRD_RELEASE
from kclab.settings import CONTROL
from kclab.shell import wait
from live.changes import result, sh
from live.clusters import own_lab
from live.protected_site import PREFIX, RESTORE, ProtectedSite
from live.sequences import Sequences
from live.ssh_site import APPLY, FILE
from released.recording import REBOOT, Recording, await_control_plane


class ReleasedSite:
    """The tests go on from one another."""

    replaced = []  # what today's `apply` changes on that release's machines

    @classmethod
    def setUpClass(cls):
        cls.recording = Recording(cls, cls.commit)
        cls.site = ProtectedSite(own_lab(cls, f"site{cls.commit}"), (CONTROL,), cls.recording.new)
        cls.cluster, cls.control, cls.laptop = cls.site.cluster, cls.site.cluster.control, cls.site.laptop
        cls.start_from("applied")
        await_control_plane(cls.cluster)

    @classmethod
    def start_from(cls, state):
        cls.recording.copy("laptop", cls.laptop)
        sh(cls.control, "apt-get install -y --no-install-recommends keepalived")
        cls.recording.boot(state, cls.control, "/usr/local/bin/kcluster")
        wait("sshd", 30, lambda: cls.control.exec(["systemctl", "is-active", "ssh"]).ok)
        cls.site.forget_neighbours()

    def edit_file(self, **keys):
        own, separator, rest = self.laptop.read(FILE).decode().partition("\n---\n")
        self.laptop.push((json.dumps(json.loads(own) | keys) + separator + rest).encode(), FILE)

    def apply(self, *flags):
        return [each["action"] for each in result(self.laptop, *APPLY, *flags)["plan"]]

    def node(self):
        return self.cluster.objects("nodes")[0]

    def test_2_its_file_and_its_virtual_ip_work(self):
        self.cluster.wait_ready()
        self.assertEqual((self.apply(), self.site.holders()), (self.replaced, [CONTROL]))
        self.assert_readable("old")

    def test_3_a_label_that_it_set_goes_with_its_line(self):
        self.assertIn("disk", self.node()["metadata"]["labels"])
        self.edit_file(machines=[self.site.machines[CONTROL]])
        self.assertEqual(self.apply(), ["set labels and taints; remove label disk"])
        self.assertNotIn("disk", self.node()["metadata"]["labels"])


class SecondReleaseSite(ReleasedSite, Sequences):
    commit, replaced = SECOND_RELEASE, ["replace the bridge network's timer"]


@real_servers.required
class ThirdReleaseSite(ReleasedSite, Sequences):
    commit = THIRD_RELEASE

    def test_1_its_reboot_is_finished_and_its_cordon_removed(self):
        progress = ("get", "-n", "kube-system", "configmap", "kcluster-reboot")
        self.assertTrue(self.node()["spec"].get("unschedulable") and self.cluster.kubectl(*progress).ok)
        result(self.laptop, *REBOOT)
        self.assertFalse(self.node()["spec"].get("unschedulable") or self.cluster.kubectl(*progress).ok)

    def test_4_its_addon_is_pruned_and_the_file_that_it_replaced_comes_back(self):
        self.assertIn("of-the-addon", self.site.data())
        self.edit_file(addons=[], files=[])
        self.apply("--prune")
        self.assertNotIn("of-the-addon", self.site.data())
        self.assertEqual(self.control.read("/etc/motd"), b"the user's own\n")

    def test_5_its_recovery_is_continued_with_its_bucket_and_its_key(self):
        self.site.destroy(CONTROL)
        self.site.reinstall(CONTROL)
        self.site.protect(self.enterClassContext)
        self.start_from("recovery")
        for path in (self.recording.directory / "bucket").iterdir():
            self.site.store.write(f"{PREFIX}/{path.name}", path.read_bytes())
        self.edit_file(backup=self.site.document["backup"])
        self.assertEqual(len(result(self.laptop, "etcd", "backups", "--file", FILE)["backups"]), 1)
        self.assertIn("to complete it: kcluster etcd restore", self.laptop.exec(["kcluster", *APPLY]).err)
        result(self.laptop, *RESTORE)
        self.assert_readable("old", gone=["later"])

    def test_6_its_backup_in_the_bucket_restores_a_blank_machine(self):
        self.site.destroy(CONTROL)
        self.site.reinstall(CONTROL)
        (backup,) = (self.recording.directory / "bucket").glob("*.sealed")
        result(self.laptop, *RESTORE, f"s3://{real_servers.BUCKET}/{PREFIX}/{backup.name}")
        self.assert_readable("old", gone=["later"])
