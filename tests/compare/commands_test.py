"""kubeadm's whole tree of commands and flags, read from its own help, against ours."""

from __future__ import annotations

import re
import subprocess
import unittest
from collections.abc import Iterator
from functools import cache
from pathlib import Path

from compare import oracle


@cache
def help_of(tool: Path, *words: str) -> str:
    done = subprocess.run([str(tool), *words, "--help"], capture_output=True, text=True, check=False)
    return done.stdout + done.stderr


def tree(kubeadm: Path, words: list[str]) -> Iterator[tuple[list[str], set[str]]]:
    """Every command with its flags, long and short."""
    text = help_of(kubeadm, *words)
    flags = re.findall(r"^  (?:(-\w), |    )(--[\w-]+)", text.partition("\nUsage:")[2], re.M)
    yield words, {name for names in flags for name in names if name}
    below = text.partition("\nAvailable Commands:\n")[2].partition("\n\n")[0]
    for name in re.findall(r"^  (\S+)", below, re.M):
        yield from tree(kubeadm, [*words, name])


class Commands(unittest.TestCase):
    def test_every_command_and_flag_of_every_minor_is_ours_too(self):
        for version in oracle.VERSIONS:
            commands = list(tree(oracle.kubeadm(version), []))
            self.assertGreater(sum(len(flags) for _, flags in commands), 900)
            missing = [(version, *words, each) for words, flags in commands for each in self.missing(words, flags)]
            self.assertEqual(missing, [])

    def missing(self, words, flags):
        # A command takes the flags of those above it. Below `phase` all share one help.
        depth = words.index("phase") + 1 if "phase" in words else len(words)
        text = "".join(help_of(oracle.KCLUSTER, *words[:i]) for i in {0, 1, depth})
        names = {name for name in words[-1:] if name not in ("all", "help")}
        if words[:2] == ["certs", "renew"]:
            names = set()  # arguments here; certs_test compares them
        return sorted((names | flags) - set(re.findall(r"[\w.-]+", text)))
