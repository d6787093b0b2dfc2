"""A shard ends at CI's deadline, and keeps the results that it has by then."""

import tempfile
import time
import unittest
from pathlib import Path
from unittest import mock

import run
import suites
from results import Counts

ENDLESS = """import pathlib, time, unittest
HERE = pathlib.Path(__file__).parent
class Endless(unittest.TestCase):
    @classmethod
    def setUpClass(cls): cls.addClassCleanup((HERE / "cleaned").touch)
    def test_1_good(self): pass
    def test_2_bad(self): self.fail()
    def test_3_endless(self):
        (HERE / "started").touch()
        time.sleep(600)
"""


class Deadline(unittest.TestCase):
    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(mock.patch.dict("os.environ", CI="true"))
        sample = self.directory / "sample_test.py"
        sample.write_text(ENDLESS)
        command = suites.pytest(str(sample), "--numprocesses=1")
        self.chosen = [(name, suites.Suite("lane", command)) for name in ("first", "second")]

    def test_a_running_suite_cleans_up_and_its_failures_count_and_the_next_one_is_skipped(self):
        def now(real=time.time):
            """The deadline passes when the endless test has begun."""
            return real() + 3600 * (self.directory / "started").exists()

        with mock.patch("time.time", now):
            results = run.Run(self.chosen, self.directory, time.time() + 3600).results()
        self.assertEqual(results.counts(), Counts(1, 1, 2))
        self.assertTrue((self.directory / "cleaned").exists())

    def test_after_the_deadline_nothing_is_built_or_started(self):
        chosen = [*self.chosen, suites.select("cli")]
        self.assertEqual(run.Run(chosen, self.directory, 0).results().counts(), Counts(0, 0, 3))
        self.assertEqual(list(self.directory.rglob("*.log")), [])
