"""A backup replaces an earlier backup, but no file that the user has named by mistake."""

from fleet.simulation import FleetTest, small_fleet

TARGET, KEY = "/root/target", "/root/backup.key"


class ExistingFile(FleetTest):
    start = staticmethod(small_fleet)

    def test_a_text_file_or_a_key_stays(self):
        for machine in ("c1", "laptop"):
            for text in ("kind: Machines\n" * 100, "k\0" * 16):
                with self.subTest(machine=machine, size=len(text)):
                    self.fleet.write(machine, TARGET, text)
                    for flags in (["--dry-run"], []):
                        run = self.fleet.run("etcd", "backup", TARGET, *flags, on=machine)
                        self.assertEqual((run.exit, run.error), (3, f"{TARGET} exists, and is not a backup"))
                    self.assertEqual(self.fleet.read(machine, TARGET), text)

    def test_a_dry_run_warns_only_if_it_would_replace_a_file(self):
        for before, warnings in (("", 0), ("\0" * 1000, 1)):
            self.fleet.write("c1", TARGET, before)
            run = self.fleet.run("etcd", "backup", TARGET, "--dry-run", on="c1").check()
            self.assertEqual(run.err.count("the backup would replace this file"), warnings)
            self.assertEqual(self.fleet.read("c1", TARGET), before)

    def test_an_empty_file_and_every_form_of_a_backup_are_replaced(self):
        self.fleet.write("c1", KEY, "k" * 32, 0o600)
        for before in ("", "\0" * 1000):
            self.fleet.write("c1", TARGET, before)
            for flags in ([], ["--snapshot-only"], ["--encrypt", f"--key-file={KEY}"], []):
                self.fleet.run("etcd", "backup", TARGET, *flags, on="c1").check()
            self.fleet.run("etcd", "verify", TARGET, on="c1").check()
