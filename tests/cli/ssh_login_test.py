"""Logins that go wrong, played by a stand-in for ssh. tests/live/check_test.py has a real jump host."""

import json
import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

from cli.root import KCLUSTER
from extent import native_only

MACHINES = {
    "apiVersion": "kcluster.dev/v1alpha1",
    "kind": "Machines",
    "machines": [{"name": "c", "address": "192.0.2.1", "role": "control-plane"}],
}
CLUSTER = {"apiVersion": "kubeadm.k8s.io/v1beta4", "kind": "ClusterConfiguration", "kubernetesVersion": "v1.37.3"}
DROPPED = "echo 'kex_exchange_identification: Connection closed by remote host' >&2; exit 255"
CHANGED_KEY = """\
@    WARNING: REMOTE HOST IDENTIFICATION HAS CHANGED!     @\r
Add correct host key in /root/.ssh/known_hosts to get rid of this message.\r
Offending ED25519 key in {file}:2\r
Host key for {name} has changed and you have requested strict checking.\r
Host key verification failed.\r
"""


class Login(unittest.TestCase):
    def log_in(self, script):
        """The error, and how often ssh was started. $n in the script counts that."""
        directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        count = f'case "$*" in *" -G "*) exit;; esac; echo >>{directory}/n; n=$(wc -l <{directory}/n)'
        (directory / "ssh").write_text(f"#!/bin/sh\n{count}\n{script}\n")
        (directory / "ssh").chmod(0o755)
        done = subprocess.run(
            [KCLUSTER, "exec", "--file=-", "--", "true"],
            input=f"{json.dumps(MACHINES)}\n---\n{json.dumps(CLUSTER)}",
            env={"PATH": f"{directory}:{os.environ['PATH']}"},
            capture_output=True,
            text=True,
            check=False,
        )
        self.assertEqual(done.returncode, 1, done.stderr)
        return done.stderr, len((directory / "n").read_text())

    def test_a_dropped_connection_is_tried_again_and_a_refused_login_is_not(self):
        said, tries = self.log_in(f"[ $n -gt 2 ] || {{ {DROPPED}; }}; echo 'Permission denied (publickey).' >&2")
        self.assertEqual(("login was refused" in said, tries), (True, 3), said)

    def test_a_server_that_keeps_dropping_connections_is_named(self):
        self.assertIn("MaxStartups", self.log_in(DROPPED)[0])

    def test_a_machine_that_the_jump_host_cannot_reach_is_not_tried_again(self):
        said, tries = self.log_in(f"echo 'channel 0: open failed: connect failed: No route to host' >&2; {DROPPED}")
        self.assertEqual(("unreachable" in said, tries), (True, 1), said)

    def test_an_expired_password_is_named_and_a_banner_is_no_error(self):
        banner = "echo 'You are not allowed to use this system without permission.' >&2"
        self.assertIn(
            "password has expired", self.log_in(f"{banner}; echo 'WARNING: Your password has expired.' >&2")[0]
        )
        self.assertNotIn("sudo", self.log_in(banner)[0])

    def test_the_remedy_for_a_changed_host_key_removes_that_key_when_it_is_pasted(self):
        directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        known, name = directory / "known hosts", "[alias]:2222"
        subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", directory / "key"], check=True)
        key = (directory / "key.pub").read_text()
        known.write_text(f"other {key}{name} {key}")
        said, _ = self.log_in(f"cat >&2 <<'END'\n{CHANGED_KEY.format(file=known, name=name)}END")
        self.assertNotIn("@", said)
        self.assertIn("`ssh 192.0.2.1 true`", said)
        subprocess.run(["sh", "-c", re.search("`(ssh-keygen .*?)`", said)[1]], capture_output=True, check=True)
        self.assertEqual(known.read_text(), f"other {key}")

    @native_only("this host plays the machine, and kcluster does not copy itself to another architecture")
    def test_a_disk_that_cannot_take_the_program_is_named(self):
        if subprocess.run(["unshare", "-rm", "true"], capture_output=True, check=False).returncode != 0:
            self.skipTest("no mount namespace")
        for options, says in (
            ("size=64k", "its disk is full .*on small at /var/cache: No space left"),
            ("nr_inodes=1", "its disk is full .*on small at /var/cache: No space left"),
            ("ro", "its disk is read-only .*on small at /var/cache"),
        ):
            with self.subTest(options):
                machine = f'mount -t tmpfs -o {options} small /var/cache && PATH=/usr/bin:/bin exec sh -c "$0"'
                said, _ = self.log_in(f"for command; do :; done; exec unshare -rm sh -c '{machine}' \"$command\"")
                self.assertRegex(said, f"(?s){says}.*`ssh -t 192.0.2.1 sudo ")

    def test_tcsh_is_named(self):
        self.assertIn("tcsh", self.log_in("echo \"Unmatched '''.\" >&2")[0])
