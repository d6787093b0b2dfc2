"""Ctrl-C ends a command whatever a machine prints. The machine is a stand-in for ssh."""

import json
import os
import signal
import subprocess
import tempfile
import time
import unittest
from pathlib import Path

from cli.root import KCLUSTER
from cli.ssh_login_test import CLUSTER, MACHINES
from kclab.shell import wait

INTERRUPTED = 130


class Interrupt(unittest.TestCase):
    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def start(self, *words, **streams):
        variables = {"PATH": f"{self.directory}:{os.environ['PATH']}", "HOME": str(self.directory)}
        process = self.enterContext(subprocess.Popen([KCLUSTER, *words], env=variables, **streams))
        self.addCleanup(process.kill)
        return process

    def test_one_signal_is_enough_whatever_a_machine_prints(self):
        (self.directory / "file").write_text(f"{json.dumps(MACHINES)}\n---\n{json.dumps(CLUSTER)}")
        started = self.directory / "started"
        trickle = "while printf x; do sleep 0.01; done"
        for output in ("exec yes 3>&1 >&2", "exec yes", trickle, f"exec >&-; {trickle} >&2"):
            with self.subTest(output):
                started.unlink(missing_ok=True)
                script = f'case "$*" in *" -G "*) exit;; esac; (sleep 0.3; touch {started}) >&- & {output}'
                (self.directory / "ssh").write_text(f"#!/bin/sh\n{script}\n")
                (self.directory / "ssh").chmod(0o755)
                process = self.start("exec", f"--file={self.directory}/file", "--", "true", stderr=subprocess.DEVNULL)
                wait("the login", 60, started.exists, 0.05)
                process.send_signal(signal.SIGINT)
                self.assertEqual(process.wait(60), INTERRUPTED)

    def test_a_repeated_signal_ends_a_command_that_cannot_stop(self):
        """Nobody reads its output."""
        (self.directory / "file").write_text(f"{'#' * 1000}\n" * 1000 + json.dumps(CLUSTER))
        words = ("config", "migrate", f"--old-config={self.directory}/file")
        process = self.start(*words, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        process.stdout.read(1)
        process.send_signal(signal.SIGINT)
        time.sleep(1.5)
        self.assertIsNone(process.poll())
        process.send_signal(signal.SIGTERM)
        self.assertEqual(process.wait(60), INTERRUPTED)
        self.assertIn(b"interrupted again", process.stderr.read())
