"""No command can be added without joining the laws of tests/live/laws_test.py and of
tests/unit/upgrade/edits_stay_test.cpp."""

import re
import unittest
from pathlib import Path

from cli.help_pages import commands, flags_in
from command_effects import FROM_A_FILE, NOT_TRIED_ON_EDITS, ONLY_READ, RESTORE_STEPS, ROLLBACKS, SEQUENCE


def is_run(command, lines=(*SEQUENCE, *FROM_A_FILE, *RESTORE_STEPS)):
    return any(f"{line.lstrip('!')} ".startswith(f"{command} ") for line in lines)


class EveryCommand(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.help = {" ".join(words): told for words, told in commands([]) if "phase" not in words}
        cls.groups = {name for name in cls.help if any(other.startswith(f"{name} ") for other in cls.help)}

    def test_it_only_reads_or_runs_under_the_laws(self):
        leaves = self.help.keys() - self.groups - {""}
        self.assertEqual({name for name in leaves if not is_run(name)}, set(ONLY_READ))

    def test_no_other_is_only_refused_there(self):
        succeeding = [line for line in (*SEQUENCE, *FROM_A_FILE) if not line.startswith("!")]
        refused = {name for name in self.help.keys() - ONLY_READ.keys() - self.groups if name and is_run(name)}
        refused = {name for name in refused if not is_run(name, (*succeeding, *RESTORE_STEPS))}
        # They need a second machine, so tests/live/by_hand_test.py runs them.
        self.assertEqual(refused, {"join", "node remove", "etcd remove-member"})

    def test_it_only_reads_or_is_tried_on_an_edited_control_plane_or_has_a_reason(self):
        table = Path(__file__).parents[1] / "unit/upgrade/rewriting_commands.cpp"
        tried = set(re.findall(r'(?m)^ *\{\.name = "([^"]+)"', table.read_text()))
        exempt = {name.strip() for names in NOT_TRIED_ON_EDITS.values() for name in names.split(",")}
        # `etcd restore` is a group and a command.
        changing = {name for name in self.help if name and is_run(name)} - self.groups | {"etcd restore"}
        self.assertEqual(changing - tried, exempt)
        self.assertLessEqual(set(ROLLBACKS), tried)

    def test_every_way_back_runs_as_a_rollback(self):
        found = {name for name in self.help if name.endswith(("rollback", "undo"))}
        for flag in ("--undo", "--rollback"):
            found |= {f"{name} {flag}" for name, told in self.help.items() if flag in flags_in(told)}
        # These two take turns on several nodes, in rotate_ca_test.py and etcd_restore_several_test.py.
        self.assertEqual(found, {*ROLLBACKS, "certs rotate-ca --rollback", "etcd restore build --undo"})
        self.assertTrue(all(map(is_run, ROLLBACKS)))
