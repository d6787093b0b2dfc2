"""Which machine gets which sudo password. A stand-in for ssh plays sudo, and notes what it is sent."""

import json
import os
import pty
import subprocess
import tempfile
import unittest
from contextlib import suppress
from pathlib import Path

from cli.root import KCLUSTER
from cli.ssh_login_test import CLUSTER, MACHINES

ROLES = {"c1": "control-plane", "c2": "control-plane", "w1": "worker", "w2": "worker"}
SSH = """#!/bin/sh
case "$*" in *" -G "*) exit;; esac
while [ "$1" != -- ]; do shift; done
printf 'kcluster: connected\\nkcluster: password\\n'
read -r password && echo "$password" >"{directory}/got-$2"
"""


class SudoPassword(unittest.TestCase):
    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.directory / "ssh").write_text(SSH.format(directory=self.directory))
        (self.directory / "ssh").chmod(0o755)
        machines = [
            {"name": name, "address": f"192.0.2.{number}", "role": role, "ssh": {"host": name}}
            for number, (name, role) in enumerate(ROLES.items(), 1)
        ]
        file = self.directory / "cluster.yaml"
        cluster = CLUSTER | {"controlPlaneEndpoint": "192.0.2.9:6443"}
        file.write_text(f"{json.dumps(MACHINES | {'machines': machines})}\n---\n{json.dumps(cluster)}")
        self.words = [str(KCLUSTER), "exec", f"--file={file}"]
        self.environment = {"PATH": f"{self.directory}:{os.environ['PATH']}"}

    def received(self):
        return {name: (self.directory / f"got-{name}").read_text().strip() for name in ROLES}

    def test_at_a_terminal_the_workers_get_only_what_is_typed_for_them(self):
        process, terminal = pty.fork()
        if process == 0:
            os.execve(KCLUSTER, [*self.words, "--", "true"], self.environment)
        prompts, recent = 0, b""
        with suppress(OSError):  # Linux reports the end as EIO
            while piece := os.read(terminal, 65536):
                recent += piece
                if b"sudo password on" in recent and recent.endswith(b": "):
                    os.write(terminal, b"for-workers\n" if b"on the workers" in recent else b"for-control\n")
                    prompts, recent = prompts + 1, b""
        os.close(terminal)
        os.waitpid(process, 0)
        expected = {"c1": "for-control", "c2": "for-control", "w1": "for-workers", "w2": "for-workers"}
        self.assertEqual((self.received(), prompts), (expected, 2))

    def test_the_password_of_a_descriptor_is_for_all(self):
        words = [*self.words, "--sudo-password-fd=0", "--", "true"]
        subprocess.run(words, input=b"for-everybody\n", env=self.environment, capture_output=True, check=False)
        self.assertEqual(self.received(), dict.fromkeys(ROLES, "for-everybody"))
