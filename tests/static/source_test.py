"""Checks of the source text. Each tool prints what it finds."""

import json
import os
import re
import shlex
import subprocess
import unittest
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

from extent import OPTIONAL
from kclab.settings import REPOSITORY

BUILD = REPOSITORY / "build/fast"
PRODUCT = ("src", "phases", "pki", "preflight")
SEARCH_IN_A_MESSAGE = r"(what\(\)\)?|[.>](what|why|remedy|summary)\)?|\bremedy)\.(r?find|starts_with|ends_with)\("
# What these files search was written by another program, or is a command to paste, which is syntax.
MAY_SEARCH = {
    "phases/backup/copy/stored_kinds.cpp": "the API server's reason",
    "phases/overview/fleet.cpp": "a command",
    "src/diagnosis/ailments.cpp": "a command",
    "src/diagnosis/prove_cluster.cpp": "the kubelet's conditions",
    "src/diagnosis/prove_workloads.cpp": "the messages of Events",
    "src/kube/webhooks.cpp": "the API server's reason",
    "src/observe/cluster.cpp": "the API server's reason",
}


def files_with(pattern):
    paths = (path for top in PRODUCT for path in (REPOSITORY / top).rglob("*") if path.suffix in (".h", ".cpp"))
    return sorted(str(path.relative_to(REPOSITORY)) for path in paths if re.search(pattern, path.read_text()))


class Tool(unittest.TestCase):
    def assert_passes(self, *argv):
        self.assertEqual(subprocess.run(argv, cwd=REPOSITORY).returncode, 0, " ".join(argv))

    def lint(self, linter):
        done = subprocess.run(["scripts/lint", linter], cwd=REPOSITORY, stderr=subprocess.PIPE, text=True)
        if done.returncode == 77:
            reason = done.stderr.strip()
            self.skipTest(OPTIONAL + reason if "lacks the history" in reason else reason)
        self.assertEqual(done.returncode, 0, done.stderr)


class Architecture(Tool):
    def test_the_check_finds_planted_violations(self):
        self.assert_passes("scripts/check-includes", "--self-test")

    def test_includes_and_calls_follow_the_table(self):
        self.assert_passes("scripts/check-includes")

    def test_the_executor_names_no_feature(self):
        features = re.compile("upgrade|restore|backup|recover|rehears|balancer|virtual_ip|rotat|encrypt", re.I)
        for path in (REPOSITORY / "src/machines/executor").iterdir():
            code = re.sub(r'//.*|"[^"\n]* [^"\n]*"', "", path.read_text())  # comments and sentences
            self.assertEqual(features.findall(code), [], path)

    def test_no_two_headers_define_the_same_type(self):
        """The linker would take one's destructor for both, without a word, and no file could include both."""
        defined, tops = defaultdict(list), (*PRODUCT, "tests")
        for path in (each for top in tops for each in (REPOSITORY / top).rglob("*.h")):
            inside = []
            for line in path.read_text().splitlines():
                if opened := re.fullmatch(r"namespace ([\w:]+) \{", line):
                    inside.append(opened[1])
                elif line.startswith("}  // namespace"):
                    inside.pop()
                elif found := re.match(r"(?:struct|class|union|enum|enum class) (\w+) (?:final )?[:{]", line):
                    defined["::".join((*inside, found[1]))].append(path.name)
        self.assertIn("kcluster::Error", defined)
        self.assertEqual({name: paths for name, paths in defined.items() if len(paths) > 1}, {})

    def test_only_the_terminal_prints_so_that_its_filter_sees_everything(self):
        # The other two move the cursor, and filter what they draw.
        self.assertEqual(
            files_with(r"fmt::print\(|fputs\(|std::(cout|cerr|clog)\b"),
            ["src/cli/machines/board.cpp", "src/cli/terminal.cpp", "src/cli/watch.cpp"],
        )

    def test_no_code_searches_our_own_messages(self):
        """Rewording a message must change nothing else. Use an error's type, or a field such as Finding::about."""
        self.assertEqual(files_with(SEARCH_IN_A_MESSAGE), sorted(MAY_SEARCH))


class Lint(Tool):
    def test_clang_format(self):
        self.lint("clang-format")

    def test_ruff(self):
        self.lint("ruff")

    def test_mypy(self):
        self.lint("mypy")

    def test_shellcheck(self):
        self.lint("shellcheck")


class Tidy(Tool):
    def test_clang_tidy(self):
        self.lint("clang-tidy")


class Standalone(unittest.TestCase):
    """Otherwise an edit that regroups the build's units could break a file that nobody touched."""

    def commands(self):
        """Those of the fast build. The first file of each unit has compiled alone there."""
        for unit in json.loads((BUILD / "compile_commands.json").read_text()):
            if Path(unit["file"]).parent == BUILD / "unity":
                compiler = shlex.split(unit["command"].partition(" -o ")[0])
                for name in re.findall(r'#include "(.*?)"', Path(unit["file"]).read_text())[1:]:
                    yield [*compiler, "-fsyntax-only", "-w", str(REPOSITORY / name)]

    def test_every_file_compiles_with_its_own_includes(self):
        commands, errors = list(self.commands()), []
        self.assertTrue(commands)
        with ThreadPoolExecutor(os.cpu_count()) as pool:
            compiled = pool.map(partial(subprocess.run, cwd=BUILD, capture_output=True, text=True), commands)
            for number, done in enumerate(compiled, 1):
                print(f"[{number}/{len(commands)}] {done.args[-1]} {done.stderr}", flush=True)
                errors += [done.args[-1]] if done.returncode else []
        self.assertEqual(errors, [])
