"""Results of the real pytest, as `scripts/test` counts them."""

import subprocess
import tempfile
import unittest
from pathlib import Path

import suites
from kclab.shell import LabError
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
        self.assertIn("it could not run: no samples", results.failures()[-1])

    def test_only_a_class_that_passed_whole_is_timed(self):
        results = self.run_pytest(MIXED + "class Whole(unittest.TestCase):\n    def test_it(self): pass")
        self.assertEqual(list(results.seconds_by_class()), ["sample_test.Whole"])

    def test_a_run_that_dies_or_has_no_tests_or_lacks_a_module_is_a_failure(self):
        for text in ("import os\ndef test_it(): os._exit(0)", "", "import a_missing_validator"):
            self.assertEqual(self.run_pytest(text).counts(), Counts(0, 1, 0), text)


class Selecting(unittest.TestCase):
    def test_no_quick_suite_is_missing_from_ci(self):
        self.assertEqual(set(suites.QUICK) - set(suites.WITHOUT_NODES), {"journey"})  # which is in tests/live

    def test_one_test_gets_what_its_suite_needs(self):
        test = "tests/compare/keys_test.py::Keys"
        _, suite = suites.select(test)
        self.assertEqual((suite.command[-1], suite.builds, suite.parts), (test, ("release",), ("compare",)))
        self.assertEqual(suites.select("tests/unit/kube/client_test.cpp")[1].builds, ("dev:unit_kube",))
        with self.assertRaisesRegex(LabError, "no suite"):
            suites.select("tests/unit/missing_test.cpp")
