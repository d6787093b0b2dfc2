"""`scripts/lab up` and `down` as a user runs them: three control planes and a worker."""

from __future__ import annotations

import re
import subprocess
import unittest
from pathlib import Path

from kclab import Lab, cgroups, network
from kclab.settings import CONTROL_PLANES, REPOSITORY
from live.clusters import own_lab

COUNT = 3
NODES = [*CONTROL_PLANES[:COUNT], "cka-worker1"]


def command_line(pid: int) -> bytes:
    """Of a process; empty once it has ended, also while nobody has asked for its exit code."""
    try:
        return Path("/proc", str(pid), "cmdline").read_bytes()
    except (FileNotFoundError, ProcessLookupError):
        return b""


class LabCommand(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.lab = own_lab(cls, "livelab")

    def command(self, *words: str) -> subprocess.CompletedProcess[str]:
        argv = [str(REPOSITORY / "scripts/lab"), *words, "--lab", self.lab.name]
        return subprocess.run(argv, capture_output=True, text=True, stdin=subprocess.DEVNULL)

    def test_up_ends_with_ready_nodes_and_a_web_server_and_down_leaves_nothing(self) -> None:
        for attempt in ("first", "again"):  # it can be run again at any time
            with self.subTest(attempt):
                self.up()
        self.assert_nothing_needs_attention()
        self.assertEqual(len(self.things_to_try), 3)
        for line, says in zip(self.things_to_try, ("cka-worker1", "ROOT CAUSE", "/root/backup.tar")):
            self.assertIn(says, subprocess.run(line, shell=True, cwd=REPOSITORY, capture_output=True, text=True).stdout)
        pids = self.lab.balancer().pids()
        self.assertEqual(len(pids), 1)
        self.freeze_a_container()
        done = self.command("down")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(network.namespaces(f"kcl-{self.lab.name}"), [])
        self.assertEqual((Lab(self.lab.name).remains(), self.lab.folder.exists()), ([], False))
        self.assertNotIn(b"haproxy", command_line(pids[0]))

    def assert_nothing_needs_attention(self) -> None:
        control = self.lab.node(NODES[0])
        self.assertNotRegex(control.exec(["kcluster", "status"]).check().out, r"warning|bootstrap token| 0 B")
        checked = control.exec(["kcluster", "check", "--timeout=2m"]).check().out
        self.assertRegex(checked, r"(?s)\n-: not tried from that node.*\nthe cluster works\n$")

    def freeze_a_container(self) -> None:
        """As a runc leaves it that is killed at the wrong moment."""
        folders = self.lab.node(NODES[0]).groups.folders
        file, frozen = ("cgroup.freeze", "1") if cgroups.is_unified() else ("freezer.state", "FROZEN")
        next(state for folder in folders for state in folder.glob(f"**/cri-*/{file}")).write_text(frozen)

    def up(self) -> None:
        done = self.command("up", "--no-build", "--control-planes", str(COUNT), "--workers", "1")
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertEqual(re.findall(r"^(\S+) +Ready ", done.stdout, re.MULTILINE), NODES)
        self.assertEqual(re.findall(r"(\S+) reaches the web server", done.stderr), NODES)
        self.things_to_try = done.stdout.partition("Try these:\n")[2].partition("\n\n")[0].splitlines()


if __name__ == "__main__":
    unittest.main()
