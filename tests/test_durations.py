"""The durations by which scripts/test orders its jobs."""

import tempfile
import unittest
from pathlib import Path

import durations
from live_classes import LARGE


class Durations(unittest.TestCase):
    def setUp(self):
        self.file = Path(self.enterContext(tempfile.TemporaryDirectory())) / "cache/seconds.json"

    def test_on_a_new_machine_the_given_order_stays(self):
        self.assertEqual(durations.longest_first(["b", "a", "c"], self.file), ["b", "a", "c"])

    def test_large_clusters_start_first_and_then_what_took_longest_last_time(self):
        for name, seconds in (("short", 900), ("long", 800), (LARGE[0], 1), ("short", 5)):
            durations.note(name, seconds, self.file)
        order = durations.longest_first(["short", "unknown", "long", LARGE[0]], self.file)
        self.assertEqual(order, [LARGE[0], "long", "unknown", "short"])
