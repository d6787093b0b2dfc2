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
SEARCH = r"\.(?:r?find|starts_with|ends_with)\((?!'\\n')"  # taking the first line depends on no wording
MESSAGE = r"(?:what|why|remedy|summary|reason|warning|gap|sentence)"
OUR_WORDS = r'"`?(?:kcluster [a-z]|the backup )[^"]*"'
SEARCH_IN_A_MESSAGE = "|".join(
    (
        rf"\b{MESSAGE}(?:\(\))?\)?{SEARCH}",
        rf"\breplace_text\(\s*[\w.>-]*\b{MESSAGE}\b",
        rf"_(?:of|if)\(\s*[\w.>-]*\b(?:{MESSAGE}s|remedies|changes),[^;]*?\beach{SEARCH}",
        rf"(?:{SEARCH}|\breplace_text\([\w.]+,)\s*{OUR_WORDS}",
        rf"\b(?P<constant>k[A-Z]\w*) = {OUR_WORDS};(?s:.*?){SEARCH}(?P=constant)\)",
    )
)
# By file, how many searches it has, and in what.
MAY_SEARCH = {
    "phases/backup/archived_node.cpp": (2, "the warnings that versions up to 0.3.0 stored in their archives"),
    "phases/backup/copy/stored_kinds.cpp": (1, "the API server's reason"),
    "phases/check/excuses.cpp": (1, "a pod's status"),
    "phases/monitor/message.cpp": (1, "the HTTP library's reason"),
    "phases/reconfigure/transaction.cpp": (1, "the name of a command"),
    "phases/reset/clean_node.cpp": (1, "the runtime's reason"),
    "src/diagnosis/ailments.cpp": (1, "a command"),
    "src/diagnosis/health_finding.cpp": (1, "the name of a node"),
    "src/diagnosis/prove_cluster.cpp": (2, "the kubelet's conditions"),
    "src/diagnosis/prove_workloads.cpp": (2, "the messages of Events"),
    "src/kube/webhooks.cpp": (1, "the API server's reason"),
    "src/observe/cluster.cpp": (1, "the API server's reason"),
    "src/status/core_objects.cpp": (2, "a container's status"),
    "src/status/findings/all.cpp": (2, "the reasons of the API server and the scheduler"),
    "src/status/pending_pods.cpp": (1, "the messages of Events"),
    "src/workflow/history.cpp": (1, "the name of a command"),
    "src/workloads/survey.cpp": (1, "the API server's reason"),
}
# Each of these was in the product once.
PLANTED_SEARCHES = (
    "return std::ranges::any_of(sentences, [&](const std::string& each) {\n  return each.find(name) != npos;",
    'gap.starts_with("the backup lacks /") ? gap.substr(0, gap.find(": ") + 1) : gap;',
    'constexpr std::string_view kApply = "kcluster apply -f FILE";\nif (text.find(kApply) != text.npos)',
    'return replace_text(text, "`kcluster check`", file.command("check"));',
    '!reason.starts_with(loss->name + ": ")',
    'draft.gap(replace_text(warning, ", but it does not exist", ""));',
)


def product_files():
    paths = (path for top in PRODUCT for path in (REPOSITORY / top).rglob("*") if path.suffix in (".h", ".cpp"))
    return {str(path.relative_to(REPOSITORY)): path.read_text() for path in paths}


def files_with(pattern):
    return sorted(name for name, text in product_files().items() if re.search(pattern, text))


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

    def test_lines_are_compared_only_where_they_are_masked_before_they_are_shown(self):
        self.assertEqual(files_with(r"dtl::"), ["src/diagnosis/differences.cpp", "src/report/diff.cpp"])
        self.assertEqual(files_with(r"const MaskedLines"), ["src/diagnosis/suspects.cpp", "src/report/diff.cpp"])

    def test_only_the_terminal_prints_so_that_its_filter_sees_everything(self):
        # The other two move the cursor, and filter what they draw.
        self.assertEqual(
            files_with(r"fmt::print\(|fputs\(|std::(cout|cerr|clog)\b"),
            ["src/cli/machines/board.cpp", "src/cli/terminal.cpp", "src/cli/watch.cpp"],
        )

    def test_no_code_searches_our_own_messages(self):
        """Rewording a message must change nothing else. Use an error's type, or a field such as Finding::about."""
        counts = {name: len(re.findall(SEARCH_IN_A_MESSAGE, text)) for name, text in product_files().items()}
        self.assertEqual(
            {name: count for name, count in counts.items() if count},
            {name: count for name, (count, _) in MAY_SEARCH.items()},
        )

    def test_the_check_finds_planted_searches(self):
        for code in PLANTED_SEARCHES:
            self.assertRegex(code, SEARCH_IN_A_MESSAGE)

    def test_a_nodes_remedies_use_the_placeholders_that_a_machines_file_fills_in(self):
        """Take them from src/kubernetes/remedy_commands.h. The causes of `check` know whether it has a file."""
        spelled = files_with(r'"[^"\n]*kcluster (apply (-f|--file) FILE|check`|config revert)')
        self.assertEqual([name for name in spelled if name.startswith(("src/status/", "src/diagnosis/"))], [])

    def test_control_plane_containers_are_stopped_in_few_places(self):
        """Use restart_components(), which takes the cluster lock, hands over the virtual IP and waits."""
        self.assertEqual(
            files_with(r"(\.|->)stop\([^)]"),
            ["src/cri/patient_cri.cpp", "src/node/restart_components.cpp", "src/node/stop_pod.cpp"],
        )
        self.assertEqual(
            files_with(r"[^_\w](?<!void )(divert_virtual_ip|hold_new_connections)\("),
            ["src/node/rest.cpp", "src/node/restart_components.cpp"],
        )

    def test_one_function_reads_a_static_pod_and_one_lists_them(self):
        """Use src/kube/static_pod_manifests.h, which reads and finds them as the kubelet does."""
        self.assertEqual(files_with(r'list\(paths::manifests|"/staticPodPath"'), ["src/kube/static_pod_manifests.cpp"])
        names_manifest = r"(manifest_path\(|manifest_place\(|paths::manifests)"
        parses_file = r"(_mapping|read_yaml)\(\s*[\w.]*files_?\.read\("
        same_function = r"(?s:(?!\n\}\n).)*?"
        self.assertEqual(files_with(f"{names_manifest}{same_function}{parses_file}|{parses_file}{names_manifest}"), [])

    def test_the_commands_that_take_a_nodes_files_have_no_lists_of_their_own(self):
        """Add the file to src/kubernetes/node_files.cpp, so that all of them learn of it."""
        users = ("phases/backup/observe/", "phases/overview/support_bundle", "phases/reconfigure/file_readers",
                 "phases/repair/", "phases/setup/write_file_set", "src/observe/tracked_files")  # fmt: skip
        naming = files_with(r'(?<!kContainerdConfig = )"/etc/(containerd|containers|crio|docker|systemd/system/)')
        self.assertEqual([name for name in naming if name.startswith(users)], [])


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
