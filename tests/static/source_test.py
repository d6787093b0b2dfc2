"""Checks of the source text. Each tool prints what it finds."""

import subprocess
import unittest

from kclab.settings import REPOSITORY


class Tool(unittest.TestCase):
    def assert_passes(self, *argv):
        self.assertEqual(subprocess.run(argv, cwd=REPOSITORY).returncode, 0, " ".join(argv))


class Architecture(Tool):
    def test_the_check_finds_planted_violations(self):
        self.assert_passes("scripts/check-includes", "--self-test")

    def test_includes_and_calls_follow_the_table(self):
        self.assert_passes("scripts/check-includes")


class Lint(Tool):
    def test_clang_format(self):
        self.assert_passes("scripts/lint", "clang-format")

    def test_ruff(self):
        self.assert_passes("scripts/lint", "ruff")

    def test_mypy(self):
        self.assert_passes("scripts/lint", "mypy")

    def test_shellcheck(self):
        self.assert_passes("scripts/lint", "shellcheck")


class Tidy(Tool):
    def test_clang_tidy(self):
        self.assert_passes("scripts/lint", "clang-tidy")


class Standalone(Tool):
    def test_every_file_compiles_with_its_own_includes(self):
        self.assert_passes("cmake", "--preset", "standalone")
        self.assert_passes("cmake", "--build", "--preset", "standalone")
