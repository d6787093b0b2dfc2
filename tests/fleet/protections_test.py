"""What a new cluster gets without being asked, and what a running one gets only when its file says so."""

import json

from fleet.cases import CONTROL_PLANES, MARKER, encrypting_servers, own_backups, replace_control_planes
from fleet.simulation import APPLY, FILE, NEW, FleetTest, blank_fleet, kill_driver, small_fleet

OWN = "/var/lib/kcluster/backups"
SERVICE = "/etc/systemd/system/kcluster-etcd-backup.service"
RESTORE = ("etcd", "restore", "--yes", "--skip-check")


class Protections(FleetTest):
    def plan(self):
        shown = self.fleet.run(*APPLY, "--dry-run", "-o", "json").check().out
        return [f"{each['machine']}: {each['action']}" for each in json.loads(shown)["plan"]]

    def lacking(self):
        shown = self.fleet.run("status", "-o", "json", on="c1").out
        return [each["name"] for each in json.loads(shown)["missingProtections"]]

    def counts(self, names=CONTROL_PLANES):
        return [len(own_backups(self.fleet, name)) for name in names]

    def mark(self):
        self.fleet.api(MARKER.rpartition("/")[0], "POST", {"metadata": {"name": MARKER.rpartition("/")[2]}})


class NewCluster(Protections):
    start = staticmethod(blank_fleet)

    def test_each_control_plane_encrypts_and_has_a_backup_at_once(self):
        self.assertNotIn("only on the disk", self.fleet.run(*APPLY).check().out)
        self.assertEqual((encrypting_servers(self.fleet), self.counts()), (3, [1, 1, 1]))
        self.assertEqual((self.plan(), self.lacking()), ([], ["offSiteBackups"]))

    def test_a_run_that_is_killed_right_after_init_loses_no_default(self):
        with self.fleet.scenario():
            calls = self.fleet.run(*APPLY).check().calls
        init = next(call for call in calls if call[0] == "c1" and call[1].startswith("step") and "create" in call[1])
        self.assertTrue(self.fleet.run(*APPLY, fault=kill_driver(init)).struck)
        self.assertIsNone(self.fleet.read("c1", SERVICE))
        self.fleet.run(*APPLY).check()
        self.assertEqual((encrypting_servers(self.fleet), self.counts()), (3, [1, 1, 1]))

    def test_a_restore_onto_blank_machines_schedules_them_again(self):
        self.fleet.run(*APPLY).check()
        replace_control_planes(self.fleet)
        self.assertIn("none on their disks", self.refused(*RESTORE))
        self.assertIn("schedule backups", self.fleet.run(*RESTORE, "/root/backup.tar", "--dry-run").check().out)
        self.assertEqual(self.fleet.run(*RESTORE, "/root/backup.tar").exit, 0)
        self.assertEqual(self.counts(("n1", "n2", "n3")), [1, 1, 1])

    def test_a_control_plane_that_leaves_keeps_no_backup(self):
        self.fleet.run(*APPLY).check()
        self.fleet.drop("c3")
        self.fleet.run(*APPLY, "--prune").check()
        self.fleet.run("node", "remove", "c2", "--yes", on="c1").check()
        self.fleet.run("reset", "--yes", on="c2").check()
        self.assertEqual(self.counts(), [1, 0, 0])

    def test_a_key_for_the_encryption_contradicts_the_flag(self):
        self.fleet.file["encryptSecrets"] = False
        self.fleet.cluster["apiServer"] = {"extraArgs": [{"name": "encryption-provider-config", "value": "/mine"}]}
        self.assertIn("is false although apiServer.extraArgs has", self.fleet.run(*APPLY).error)


class WithTheDefaults(Protections):
    start = staticmethod(small_fleet)

    def test_a_later_control_plane_gets_both(self):
        self.fleet.add("c2", "control-plane")
        self.fleet.file["machines"].sort(key=lambda machine: machine["name"])
        self.fleet.run(*APPLY).check()
        self.assertEqual(self.counts(["c2"]), [1])
        self.assertIn("--encryption-provider", self.fleet.read("c2", "/etc/kubernetes/manifests/kube-apiserver.yaml"))

    def test_another_retention_keeps_the_directory(self):
        self.fleet.file["backup"] = {"keep": 3}
        self.fleet.run(*APPLY).check()
        self.assertIn(f'"{OWN}" "--progress" "lines" "--keep" "3"', self.fleet.read("c1", SERVICE))

    def test_a_timer_that_was_installed_by_hand_stays(self):
        self.fleet.write("c1", "/srv/backups/readme", "mine")
        self.fleet.run("etcd", "backup", "/srv/backups", "--install-timer", on="c1").check()
        self.assertEqual(self.plan(), [])

    def test_an_upgrade_and_a_new_key_each_end_with_a_backup(self):
        self.fleet.cluster["kubernetesVersion"] = NEW
        self.fleet.run(*APPLY).check()
        self.fleet.run("encryption", "rotate").check()
        self.assertEqual(self.counts(["c1"]), [3])

    def test_a_restore_finds_the_newest_good_backup(self):
        self.mark()
        self.fleet.run("etcd", "backup", OWN, on="c1").check()
        self.fleet.run("etcd", "backup", OWN, on="c1").check()
        *_, good, damaged = own_backups(self.fleet, "c1")
        self.fleet.write("c1", damaged, "damaged" * 1000)
        self.fleet.api(MARKER, "DELETE")
        run = self.fleet.run(*RESTORE)
        self.assertEqual(run.exit, 0, run.error)
        self.assertIn(f"restoring c1:{good}", run.out)
        self.assertIsNotNone(self.fleet.api(MARKER))

    def test_each_is_switched_off_by_its_key_and_stays_off_without_it(self):
        self.fleet.file.update(backup={"enabled": False}, encryptSecrets=False)
        self.fleet.run(*APPLY, "--on-purpose").check()
        del self.fleet.file["backup"], self.fleet.file["encryptSecrets"]
        self.assertEqual((self.lacking(), self.counts(["c1"])), (["backups", "encryption"], [1]))
        self.assertEqual(self.plan(), [])

    def test_a_reset_removes_only_our_backups(self):
        self.fleet.write("c1", f"{OWN}/notes.txt", "mine")
        self.fleet.run("reset", "--yes").check()
        self.assertEqual((self.counts(["c1"]), self.fleet.read("c1", f"{OWN}/notes.txt")), ([0], "mine"))

    def test_the_only_control_plane_keeps_them_if_its_etcd_is_dead(self):
        manifest = "/etc/kubernetes/manifests/etcd.yaml"
        self.fleet.write("c1", manifest, self.fleet.read("c1", manifest).replace("--data-dir", "--dta-dir"))
        self.fleet.wait(60)
        for _ in range(2):
            self.assertIn(f"{OWN}, backups, which contain", self.fleet.run("reset", "--yes", on="c1").out)
        self.assertEqual(self.counts(["c1"]), [1])
        for name in ("w1", "w2"):
            self.fleet.run("reset", "--yes", on=name).check()
        self.assertRegex(self.fleet.run(*APPLY, "--dry-run").said(), f"empty cluster.*restore --file {FILE}")
        self.fleet.run("reset", "--yes", "--clean-backups", on="c1")
        self.assertEqual(self.counts(["c1"]), [0])


class WithoutThem(Protections):
    def test_nothing_changes_and_status_names_what_it_lacks(self):
        self.assertEqual(self.plan(), [])
        shown = self.fleet.run("status", "--exit-code").check().out
        self.assertIn("this cluster lacks scheduled backups, encrypted Secrets; in a Machines file, set", shown)

    def test_its_backups_stay_in_the_directory_of_earlier_versions(self):
        self.fleet.file["backup"] = {"schedule": "daily"}
        self.fleet.run(*APPLY).check()
        self.assertIn('"/var/backups"', self.fleet.read("c2", SERVICE))
        self.assertIn("restoring c1:/var/backups/", self.fleet.run(*RESTORE, "--dry-run").check().out)

    def test_a_restore_onto_blank_machines_adds_nothing(self):
        replace_control_planes(self.fleet)
        self.assertEqual(self.fleet.run(*RESTORE, "/root/backup.tar").exit, 0)
        self.assertIsNone(self.fleet.read("n1", SERVICE))
        self.assertNotIn("encryption", self.fleet.read("n1", "/etc/kubernetes/manifests/kube-apiserver.yaml"))

    def test_the_encryption_asks_before_a_restart(self):
        self.fleet.file["encryptSecrets"] = True
        self.assertRegex(self.fleet.run("apply", "--dry-run").check().out, "c3 +encrypt the Secrets.* kube-apiserver")
        self.assertIn("--yes", self.refused("apply"))
