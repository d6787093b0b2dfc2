"""Whoever can write beside the backups, but has no key, does not supply the next restore."""

import json
from functools import cache

from fleet.simulation import APPLY, Fleet, FleetTest

PLACE, KEY = "/root/backups", "/root/backup.key"
PLAIN = f"{PLACE}/kcluster-20990101T000000Z.tar"


@cache
def one_control_plane():
    fleet = Fleet(1, 0)
    fleet.run(*APPLY).check()
    return fleet


class PlainBesideEncrypted(FleetTest):
    start = staticmethod(one_control_plane)

    def setUp(self):
        super().setUp()
        for machine in ("c1", "laptop"):
            self.fleet.write(machine, KEY, "k" * 32, 0o600)
            self.fleet.write(machine, f"{PLACE}/notes.txt", "")

    def back_up(self, path, *flags, on="c1"):
        run = self.fleet.run("etcd", "backup", path, *flags, "--output=json", on=on).check()
        return json.loads(run.out)["snapshot"]["file"]

    def verify(self, place, *flags):
        return self.fleet.run("etcd", "verify", place, *flags, "--output=json", on="c1")

    def chosen(self, run):
        return json.loads(run.check().out)["snapshot"]["file"]

    def test_with_a_key_a_newer_plain_backup_is_passed_over_under_any_name(self):
        encrypted = self.back_up(PLACE, "--encrypt", f"--key-file={KEY}")
        for name in (PLAIN, f"{PLAIN}.sealed", f"{PLAIN}.age"):
            with self.subTest(name), self.fleet.scenario():
                self.back_up(name)
                run = self.verify(PLACE, f"--key-file={KEY}")
                self.assertEqual(self.chosen(run), encrypted)
                self.assertIn("it is not encrypted", run.err)
                listed = self.fleet.run("etcd", "backups", PLACE, "--output=json", on="c1").check()
                self.assertEqual([each["encrypted"] for each in json.loads(listed.out)["backups"]], [True, False])

    def test_with_a_key_a_place_with_only_plain_backups_is_refused_and_a_named_one_opens_with_a_warning(self):
        for name in (PLAIN, f"{PLAIN}.sealed"):
            with self.subTest(name), self.fleet.scenario():
                self.back_up(name)
                refused = self.verify(PLACE, f"--key-file={KEY}")
                self.assertRegex(refused.error, "no encrypted backup|it is not encrypted")
                self.assertIn("specify", refused.remedy)
                named = self.verify(name, f"--key-file={KEY}")
                self.assertEqual(self.chosen(named), name)
                self.assertIn("the key was not used", named.err)

    def test_without_a_key_the_newest_plain_backup_is_taken_without_a_warning(self):
        self.back_up(PLAIN)
        run = self.verify(PLACE)
        self.assertEqual((self.chosen(run), "encrypted" in run.err), (PLAIN, False))

    def test_an_old_backup_under_a_new_name_is_pointed_out(self):
        self.back_up(f"{PLAIN}.sealed", "--encrypt", f"--key-file={KEY}")
        self.assertIn("long before the time in its name", self.verify(PLACE, f"--key-file={KEY}").check().err)

    def test_a_file_with_a_key_makes_the_restore_refuse_a_plain_backup(self):
        self.back_up(PLAIN, "--no-encrypt", on="laptop")
        self.fleet.file["backup"] = {"schedule": "daily", "keyFile": KEY}
        self.assertIn("has no encrypted backup", self.refused("etcd", "restore", PLACE, "--yes"))

    def test_the_question_says_how_the_backup_was_protected(self):
        for on in ("c1", "laptop"):
            self.back_up("/root/plain", "--no-encrypt", on=on)
            self.back_up("/root/sealed", "--encrypt", f"--key-file={KEY}", on=on)
            for name, says in (("plain", "nothing proves who wrote it"), ("sealed", "encrypted with your key file")):
                run = self.fleet.run("etcd", "restore", f"/root/{name}", f"--key-file={KEY}", on=on)
                self.assertIn("aborted", run.error)
                self.assertIn(says, run.out)

    def test_a_backup_to_this_computer_is_encrypted_with_the_files_key(self):
        self.fleet.file["backup"] = {"keyFile": KEY}
        self.assertRegex(self.back_up(PLACE, on="laptop"), r"\.tar\.sealed$")
        self.fleet.run("etcd", "restore", PLACE, "--dry-run").check()
        self.assertRegex(self.back_up(PLACE, "--no-encrypt", on="laptop"), r"\.tar$")
        self.assertRegex(self.back_up(PLACE, "--snapshot-only", on="laptop"), r"\.db$")
        self.fleet.file["backup"] = {"keyFile": "/root/elsewhere.key"}
        self.assertIn("add --no-encrypt", self.refused("etcd", "backup", PLACE))
