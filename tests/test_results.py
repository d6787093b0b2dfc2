"""Results of the real pytest, as `scripts/test` counts them."""

import subprocess
import tempfile
import unittest
from pathlib import Path

import suites
from results import Counts, Results

MIXED = """import unittest
class Mixed(unittest.TestCase):
    def test_good(self): pass
    def test_bad(self):
        print("last words")
        self.fail("out of cheese")
    def test_skipped(self): self.skipTest("no samples")
    def test_in_parts(self):
        for number in (0, 1):
            with self.subTest(number): self.assertEqual(number, 0)
"""


class Counting(unittest.TestCase):
    def run_pytest(self, text):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.junit = Path(scratch.name, "junit.xml")
        Path(scratch.name, "sample_test.py").write_text(text)
        words = suites.pytest("-o", "junit_logging=system-out", "sample_test.py")
        argv = [word.replace(suites.JUNIT, str(self.junit)) for word in words]
        done = subprocess.run(argv, cwd=scratch.name, capture_output=True, text=True)
        return Results.of_run("sample", self.junit, done.returncode, done.stdout)

    def test_failures_and_skips_are_counted_and_explained(self):
        results = self.run_pytest(MIXED)
        self.assertEqual(str(results.counts()), "1 passed, 2 failed, 1 skipped")
        self.assertEqual(results.skip_reasons(), {"no samples": 1})
        self.assertRegex(results.failures()[0], "(?s)test_bad.*last words.*out of cheese")
        (results + results).write(self.junit)
        self.assertEqual(Results.of_run("both", self.junit, 1, "").counts(), Counts(2, 4, 2))

    def test_in_ci_a_test_that_could_not_run_fails_unless_it_is_optional(self):
        results = self.run_pytest(MIXED + '    def test_extra(self): self.skipTest("optional: it takes hours")')
        results.fail_skipped(unless="optional: ")
        self.assertEqual(results.counts(), Counts(1, 3, 1))
        self.assertRegex(results.failures()[0], "^-- FAILED 1 of .* could not run: no samples$")

    def test_a_job_has_passed_only_if_its_tests_have_run(self):
        skips = "import pytest\ndef test_extra(): pytest.skip('{}')\n"
        good = "def test_it(): pass"
        for text, passed in (
            (skips.format("optional: hours") + good, True),
            (skips.format("no nodes") + good, False),
            (skips.format("optional: hours"), False),
        ):
            self.assertEqual(self.run_pytest(text).is_pass("optional: "), passed, text)

    def test_a_run_that_dies_or_has_no_tests_or_lacks_a_module_is_a_failure(self):
        for text in ("import os\ndef test_it(): os._exit(0)", "", "import a_missing_validator"):
            self.assertEqual(self.run_pytest(text).counts(), Counts(0, 1, 0), text)
