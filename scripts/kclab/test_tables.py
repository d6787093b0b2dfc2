"""The tables in src/kubernetes, and what writes them."""

import re
import unittest

from kclab import tables
from kclab.parts.versions import CURRENT, ENDED, OTHERS, PREVIOUS

SOURCE = 'constexpr Gate kGates[] = {\n    {"Old", 36},\n    {"Wrong", 37},\n    {"Later", 38},\n};\nrest\n'


def body(file: str, table: str) -> str:
    return (tables.TABLES / file).read_text().partition(f" {table}[] = {{\n")[2].partition("};\n")[0]


class Tables(unittest.TestCase):
    rows = re.findall(r'\{(\d+), "3\.(\d+)', body("versions.cpp", "kMinors"))

    def test_only_the_rows_of_that_minor_are_replaced_and_twice_is_once(self) -> None:
        once = tables.with_rows(SOURCE, "kGates", 37, "v1.37.3", [("B", 37, True), ("A", 37, False)])
        wanted = '// 37: v1.37.3\n    {"A", 37, false},\n    {"B", 37, true},'
        self.assertEqual(once, SOURCE.replace('{"Wrong", 37},', wanted))
        self.assertEqual(tables.with_rows(once, "kGates", 37, "v1.37.3", [("A", 37, False), ("B", 37, True)]), once)

    def test_every_table_was_filled_for_every_minor_that_one_can_upgrade_to(self) -> None:
        self.assertGreater(len(self.rows), 2)
        for minor, etcd in self.rows[1:]:
            for table in ("kApis", "kApiVersions", "kFlags", "kAdmissionPlugins", "kRemovedGates", "kLockedGates"):
                self.assertIn(f"// {minor}: ", body("removals.cpp", table), f"{table}: run scripts/kubernetes-tables")
            if etcd != self.rows[0][1]:
                self.assertIn(f"// {etcd}: ", body("removals.cpp", "kEtcdFlags"))

    def test_every_minor_is_compared_with_its_kubeadm(self) -> None:
        compared = sorted(map(tables.minor_of, (CURRENT, PREVIOUS, *OTHERS, *ENDED)))
        self.assertEqual([int(minor) for minor, _ in self.rows], compared)
