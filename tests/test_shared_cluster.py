"""What pytest makes of a shared cluster's tests when one of them fails."""

import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from kclab.settings import REPOSITORY

SAMPLE = """
from unittest import mock
from kclab.shell import LabError
from live.shared_cluster import SharedCluster, once

class Second:
    def test_c_breaks_the_cluster(self):
        self.cluster.wait_settled.side_effect = LabError("down")
        self.fail()
    def test_b_after_that(self): pass

class First:
    @once
    def test_z_step(self): print("THE STEP RAN")
    def test_y_needs_the_step(self): self.test_z_step()
    @once
    def test_x_fails(self): self.fail()
    def test_w_needs_the_failed_one(self): self.test_x_fails()
    def test_v_needs_nothing(self): pass

class Sample(First, Second, SharedCluster):
    cluster = mock.Mock()
"""


class Sharing(unittest.TestCase):
    def printed(self, *options, sample=SAMPLE):
        with tempfile.TemporaryDirectory() as name:
            tests = Path(name, "tests")
            shutil.copytree(REPOSITORY / "tests/live", tests / "live", ignore=shutil.ignore_patterns("*_test.py"))
            for module in ("conftest.py", "schemas.py"):
                shutil.copy(REPOSITORY / "tests" / module, tests)
            Path(name, "scripts").symlink_to(REPOSITORY / "scripts")
            (tests / "live/sample_test.py").write_text(sample)
            argv = [sys.executable, "-m", "pytest", "-vs", "-rs", "tests/live", *options]
            return subprocess.run(argv, cwd=name, capture_output=True, text=True).stdout

    def test_they_run_as_written_and_a_failure_skips_only_what_it_affects(self):
        printed = self.printed()
        outcomes = re.findall(r"(?s)::test_(\w)_\w+ .*?(PASSED|FAILED|SKIPPED)", printed)
        self.assertEqual(" ".join(name + outcome[0] for name, outcome in outcomes), "zP yP xF wS vP cF bS")
        self.assertEqual(printed.count("THE STEP RAN"), 1)
        self.assertIn("it needs test_x_fails, which has failed", printed)
        self.assertIn("has not worked since test_c_breaks_the_cluster", printed)
        self.assertIn("scripts/test Sample::test_x_fails", printed)

    def test_a_test_that_runs_alone_gets_its_step(self):
        self.assertRegex(self.printed("-k", "test_y"), "(?s)THE STEP RAN.*1 passed")

    def test_a_group_cannot_hide_a_test_of_another(self):
        printed = self.printed(sample=SAMPLE.replace("test_b_after_that", "test_v_needs_nothing"))
        self.assertIn("two groups of Sample define ['test_v_needs_nothing']", printed)
