"""`keepDeletedVolumes` through the life of a cluster that had local-path before that key."""

import json

from kclab import web
from kclab.parts import addons
from kclab.parts.versions import BUSYBOX
from kclab.settings import CACHE, CONTROL, KUBERNETES
from live.changes import result, sh
from live.curriculum_test import WithNamedAddons
from live.lived_in import item
from live.local_volumes import DIRECTORY, TIMER, LocalVolumes
from live.protected_site import FROM_FILE, RESTORE
from live.ssh_site import APPLY

POLICY = ".spec.persistentVolumeReclaimPolicy"
RETAIN = json.dumps({"spec": {"persistentVolumeReclaimPolicy": "Retain"}})
BACKUP = "/root/backup.tar"


class KeptVolumes(LocalVolumes, WithNamedAddons):
    """The tests build on each other."""

    volumes = {}  # by claim

    @classmethod
    def setUpClass(cls):
        cls.boot("livekept", (CONTROL,), KUBERNETES)
        (cls.worker,) = cls.site.nodes
        cls.site.machines[CONTROL]["taints"] = []

    def apply_with(self, *flags, **keys):
        self.site.document["addons"] = [{"name": "local-path", **keys}]
        done = self.site.run(*APPLY, "--skip-check", *flags).check()
        return done.out + done.err

    def create(self, space, *names):
        self.volumes.update(zip(names, self.write_notes(space, *names), strict=True))

    def policies(self, *names):
        return [self.of_volume(self.volumes[name], POLICY) for name in names]

    def kept_claims(self):
        return [each["claim"] for each in self.volume_status()[0]["deletedVolumes"]]

    def install_without_the_key(self):
        (published,) = (CACHE / addons.MANIFESTS).rglob("local-path-storage.yaml")
        manifest = published.read_text().replace("library/busybox", f"library/busybox:{BUSYBOX}")
        self.site.laptop.push(manifest.encode(), "/root/local-path.yaml")
        self.apply_with(manifests="local-path.yaml")
        self.apply_with()

    def test_1_an_installed_addon_gets_no_change_that_its_file_does_not_ask_for(self):
        self.give_volumes_a_small_disk()
        self.install_without_the_key()
        self.assertEqual(self.site.apply("--dry-run"), [])
        self.create("old", "plain", "precious")
        self.assertEqual(self.policies("plain", "precious"), ["Delete", "Delete"])
        self.assertTrue(self.volume_status()[0]["erasesAtOnce"])
        self.assertNotIn(TIMER, sh(self.worker, "ls /etc/systemd/system"))

    def test_2_the_key_also_protects_the_volumes_that_exist_and_counts_after_it_has_left_the_file(self):
        self.cluster.kubectl("patch", "pv", self.volumes["precious"], "-p", RETAIN).check()
        self.assertRegex(self.apply_with(keepDeletedVolumes="3d"), "(?m)after a deletion: old/plain$")
        self.assertEqual(self.policies("plain", "precious"), ["Retain", "Retain"])
        self.site.document["addons"] = ["local-path"]
        self.assertEqual(self.site.apply("--dry-run"), [])
        status, _ = self.volume_status()
        self.assertEqual((status["erasesAtOnce"], status["keepDeletedVolumes"]), (False, "3d"))

    def test_3_whoever_sets_retain_in_vain_learns_how_to_keep_a_volume(self):
        self.create("new", "first", "second", "third", "wanted", "used")
        self.paste_kubectl(self.cluster.kubectl("patch", "pv", self.volumes["wanted"], "-p", RETAIN).check().err)
        self.assertEqual(self.cluster.kubectl("patch", "pv", self.volumes["wanted"], "-p", RETAIN).check().err, "")
        self.site.drive("etcd", "backup", "/root/in-use.tar", "--no-encrypt", *FROM_FILE)
        self.delete_claims("new", *(self.volumes[name] for name in ("wanted", "first", "second", "third")))
        self.delete_claims("old", self.volumes["precious"], self.volumes["plain"])
        self.assertEqual(self.kept_claims(), ["new/first", "new/second", "new/third", "old/plain"])

    def test_4_a_full_disk_loses_only_its_oldest_volume_and_undelete_says_so(self):
        sh(self.worker, f"cd {DIRECTORY}/{self.volumes['first']}_*; fallocate -l 9600K large")
        self.run_timers()
        self.run_timers()
        self.await_removal(self.volumes["first"])
        self.run_timers()
        self.assertEqual(self.kept_claims(), ["new/second", "new/third", "old/plain"])
        plan = self.site.run("etcd", "undelete", "/root/in-use.tar", "-n", "new", *FROM_FILE, "--dry-run").check().out
        self.assertRegex(plan, "new/first .*LOST: .* was kept, but has been removed")
        self.assertRegex(plan, "new/second .*gets its volume")

    def test_5_a_disk_that_is_getting_full_is_announced_with_a_way_out(self):
        sh(self.worker, f"fallocate -l 8500K {DIRECTORY}/other")
        self.addCleanup(sh, self.worker, f"rm {DIRECTORY}/other; systemctl start {TIMER}.service")
        self.run_timers()
        (warning,) = (line for line in self.volume_status()[1].splitlines() if "new/second is removed next" in line)
        self.paste_kubectl(warning)
        self.assertEqual(self.kept_claims(), ["new/third", "old/plain"])

    def test_6_after_a_restore_a_volume_that_was_due_gets_its_whole_time_again(self):
        long_ago = "2020-01-01T00:00:00Z"
        sh(self.worker, f"systemctl stop {TIMER}.timer {TIMER}.service")
        log = ("-n", "kube-system", "configmap/kcluster-removed-volumes")
        self.cluster.kubectl("patch", *log, "-p", json.dumps({"data": {"since": long_ago}})).check()
        aged = json.dumps({"status": {"lastPhaseTransitionTime": long_ago}})
        self.cluster.kubectl("patch", "pv", self.volumes["third"], "--subresource=status", "-p", aged).check()
        self.assertIn("has removed the expired volumes of new/third", self.volume_status()[1])
        due = result(self.worker, "expire-volumes", "--dry-run")
        self.assertIn(self.volumes["third"], json.dumps(due))
        self.site.drive("etcd", "backup", BACKUP, "--no-encrypt", *FROM_FILE)
        self.site.drive(*RESTORE, BACKUP, "--skip-check")
        self.apply_with()
        self.run_timers()
        self.assertEqual(self.kept_claims(), ["new/third", "old/plain"])
        self.assertNotIn("expired", self.volume_status()[1])

    def test_7_none_erases_nothing_that_is_kept_and_names_the_command_that_does(self):
        shown = self.apply_with("--on-purpose", keepDeletedVolumes="none")
        self.assertEqual(self.policies("used", "third", "plain", "wanted"), ["Delete", "Retain", "Retain", "Retain"])
        self.assertNotIn(TIMER, sh(self.worker, "ls /etc/systemd/system"))
        self.paste_kubectl(next(line for line in shown.splitlines() if "new/third no longer expires" in line))
        self.await_removal(self.volumes["third"])
        self.assertEqual(self.site.apply("--dry-run"), [])

    def test_8_the_timer_removes_what_has_expired_and_nothing_of_the_users(self):
        own = {"provisioner": "rancher.io/local-path", "reclaimPolicy": "Retain"}
        self.cluster.kubectl("delete", "storageclass/local-path").check()
        web.apply(self.cluster, item("StorageClass", "local-path", "storage.k8s.io/v1", **own))
        self.site.document["addons"][0]["keepDeletedVolumes"] = "1s"
        self.paste_kubectl(self.site.refused("--dry-run"))
        self.assertRegex(self.apply_with(keepDeletedVolumes="1s"), "(?m)erased within minutes: old/plain$")
        self.await_removal(self.volumes["plain"])
        self.run_timers()
        left = ("precious", "wanted", "second", "used")
        self.assertEqual(self.policies(*left), ["Retain"] * len(left))
        self.assertEqual(sorted(sh(self.worker, f"cat {DIRECTORY}/*/note").split()), sorted(left))
