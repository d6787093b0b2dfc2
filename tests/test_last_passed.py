"""The record of `scripts/test --all`, in a real git repository."""

import math
import subprocess
import tempfile
import unittest
from pathlib import Path

import last_passed
import run
from kclab.shell import LabError
from last_passed import Pass


class Record(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.root / "tests").mkdir()
        (self.root / last_passed.FILE).write_text("job\tseconds\tcommit\n")
        self.git("init")
        self.first, self.second = self.commit("first"), self.commit("second")
        for name, commit in (("old", self.first), ("new", self.second), ("rewritten", "0123abc")):
            last_passed.note(name, Pass(5, commit), self.root)

    def git(self, *words):
        identity = ["-c", "user.name=test", "-c", "user.email=test@kcluster.invalid", "-c", "commit.gpgsign=false"]
        subprocess.run(["git", *identity, *words], cwd=self.root, check=True, capture_output=True)

    def commit(self, text):
        (self.root / "code").write_text(text)
        self.git("add", ".")
        self.git("commit", "--message", text)
        return last_passed.tested_commit(self.root)

    def pending(self, revision="HEAD"):
        return run.oldest_first(last_passed.ages(["new", "old", "unknown"], revision, self.root))

    def test_the_job_that_passed_longest_ago_is_first_and_one_that_passed_here_is_done(self):
        self.assertEqual(self.pending(), ["unknown", "old"])
        self.commit("third")
        self.assertEqual(self.pending(), ["unknown", "old", "new"])

    def test_a_later_pass_counts_for_an_earlier_commit(self):
        self.assertEqual(self.pending(self.first), ["unknown"])

    def test_committing_the_record_makes_no_pass_stale(self):
        self.assertEqual(self.commit("second"), self.second)
        self.assertEqual(self.pending(), ["unknown", "old"])

    def test_a_pass_at_a_commit_that_is_not_in_the_history_does_not_count(self):
        self.assertEqual(last_passed.ages(["rewritten"], root=self.root), {"rewritten": math.inf})

    def test_files_with_uncommitted_changes_belong_to_no_commit(self):
        self.assertEqual(last_passed.tested_commit(self.root), self.second)
        (self.root / "new_test.py").touch()
        self.assertEqual(last_passed.tested_commit(self.root), "")

    def test_an_unknown_commit_is_refused(self):
        with self.assertRaisesRegex(LabError, "no commit"):
            self.pending("nonsense")
