"""--help, and the reference that is generated from the same tables."""

import re
import subprocess
import tempfile
import unittest
from pathlib import Path

from cli.help_pages import commands, flags_in, help_of, listed_in, sections, top_commands
from cli.root import KCLUSTER, ROOT
from terminal import on_terminal

REFERENCE = ROOT / "docs/reference"


class Help(unittest.TestCase):
    def test_commands_are_grouped_and_internal_ones_hidden(self):
        self.assertIn("\n  doctor ", sections(help_of())["Inspect and troubleshoot"])
        self.assertEqual(
            set(top_commands()) - set(listed_in(help_of())),
            {"agent", "api-balancer", "expire-volumes", "man", "pod-network", "virtual-ip"},
        )
        self.assertNotIn("--initial-control-planes", help_of("init"))

    def test_every_command_has_one_to_three_examples_of_itself(self):
        for words, text in commands([]):
            examples = re.findall(rf"(?m)^  {' '.join(['kcluster', *words])}\b", sections(text)["Examples"])
            self.assertIn(len(examples), (1, 2, 3), words)

    def test_every_value_has_a_name(self):
        self.assertIn("--pod-network-cidr CIDR", help_of("init"))
        self.assertIn("--encrypt-secrets[=PROVIDER]", help_of("init"))
        for words, text in commands([]):
            self.assertNotRegex(text, r"\b(TEXT|U?INT)\b|[{}]|\[=\]", words)

    def test_it_fits_80_columns_in_a_pipe_and_follows_a_terminal(self):
        self.assertEqual([line for _, text in commands([]) for line in text.splitlines() if len(line) > 80], [])
        for columns in (64, 110):
            _, text = on_terminal([KCLUSTER, "init", "--help"], columns)
            self.assertIn(max(map(len, text.splitlines())), range(columns - 5, columns + 1))

    def test_only_the_flags_that_a_command_takes_from_above_are_listed(self):
        self.assertIn("--kubeconfig", help_of("token", "list"))
        self.assertIn("--progress", help_of("etcd", "restore", "stop"))
        self.assertNotIn("--dry-run", help_of("etcd", "restore", "stop"))


class Reference(unittest.TestCase):
    def test_it_is_current(self):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        generate = [KCLUSTER, "man", "--format", "markdown", "--output-dir"]
        subprocess.run([*generate, folder], check=True)
        differences = subprocess.run(["diff", "-ru", REFERENCE, folder], capture_output=True, text=True, check=False)
        remedy = " ".join(map(str, [*generate, REFERENCE]))
        self.assertEqual(differences.returncode, 0, f"{differences.stdout}\nrun {remedy}")

    def test_it_has_every_command_and_flag(self):
        parts = dict(re.findall(r"(?ms)^##+ kcluster ?(.*?)$(.*?)(?=^##|\Z)", (REFERENCE / "commands.md").read_text()))
        for words, text in commands([]):
            known = "".join(parts[" ".join(words[:depth])] for depth in range(len(words) + 1))
            self.assertLessEqual(set(flags_in(text)), set(re.findall(r"[` ](-[\w-]+)", known)), words)

    def test_no_entry_lacks_its_description(self):
        for page in REFERENCE.iterdir():
            self.assertEqual(re.findall(r"(?m)^.*\|  \|$", page.read_text()), [], page.name)
