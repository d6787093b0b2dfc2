"""`encryption` ends by clearing etcd's database. tests/live/encryption_test.py searches a real one."""

from fleet.cases import fragment, free_bytes
from fleet.simulation import FleetTest


class EarlierVersions(FleetTest):
    def test_each_new_key_is_followed_by_a_defragmentation_of_every_member(self):
        for change in ("enable", "rotate", "enable"):
            fragment(self.fleet)
            shown = self.fleet.run("encryption", change).check().out
            self.assertEqual(free_bytes(self.fleet), 0, change)
            self.assertRegex(shown, "(?s)defragment its members.*older backups keep them")

    def test_a_dry_run_defragments_nothing(self):
        self.fleet.run("encryption", "enable").check()
        fragment(self.fleet)
        before = free_bytes(self.fleet)
        self.fleet.run("encryption", "enable", "--dry-run", on="c1").check()
        self.assertEqual(free_bytes(self.fleet), before)
