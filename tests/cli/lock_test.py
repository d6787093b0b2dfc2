"""Two commands at once on one node: one changes it, the other says on whom it waits, or refuses."""

from __future__ import annotations

import fcntl
import json
import os
import subprocess
import unittest
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timezone

from cli.root import RootTest

PKI = "etc/kubernetes/pki"
CONFIG = ["--config", "/sound.yaml"]
JOIN = ["192.168.1.20:6443", "--token", "abcdef.0123456789abcdef", "--discovery-token-unsafe-skip-ca-verification"]
SAYS = "kcluster upgrade apply (pid 4711) has been changing this node since "
# Every command that can come as far as its first change without a cluster.
CHANGES = [
    ["init", *CONFIG],
    ["init", "phase", "certs", "all", *CONFIG],
    ["init", "phase", "kubeconfig", "all", *CONFIG],
    ["join", *JOIN, "--cri-socket", "unix:///run/c.sock"],
    ["reset", "--force"],
    ["reset", "phase", "cleanup-node"],
    ["upgrade", "apply", "v1.36.3", "--yes"],
    ["upgrade", "node"],
    ["etcd", "backup", "--remove-timer"],
    ["pod-network", "remove"],
]
# These end before a change of their own: they look, or would only.
LOOKS = [
    ["init", "phase", "certs", "all", *CONFIG, "--dry-run"],
    ["certs", "renew", "all", *CONFIG, "--dry-run"],
    ["certs", "check-expiration", *CONFIG],
    ["upgrade", "status"],
    ["reset", "--dry-run", "--force"],
]


class Lock(RootTest):
    def setUp(self):
        super().setUp()
        self.path = self.root / "var/lib/kcluster/rest.lock"

    def hold(self) -> int:
        """As an upgrade would that runs now."""
        self.path.parent.mkdir(exist_ok=True)
        held = os.open(self.path, os.O_RDWR | os.O_CREAT, 0o600)
        fcntl.flock(held, fcntl.LOCK_EX)
        since = datetime.now(timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")
        os.write(held, json.dumps({"command": "kcluster upgrade apply", "pid": 4711, "since": since}).encode())
        return held

    def test_whoever_changes_a_node_says_who_is_at_it_and_changes_nothing(self):
        self.addCleanup(os.close, self.hold())
        before = self.snapshot()
        with ThreadPoolExecutor(len(CHANGES)) as pool:
            for argv, done in zip(CHANGES, pool.map(lambda argv: self.run_here(*argv), CHANGES), strict=False):
                with self.subTest(argv):
                    self.assertEqual(done.returncode, 1, done.stdout + done.stderr)
                    self.assertIn(SAYS, done.stderr)
                    self.assertIn("run the same command again", done.stderr)
        self.assertEqual(self.snapshot(), before)

    def test_whoever_only_looks_never_waits(self):
        self.run_here("init", "phase", "certs", "all", *CONFIG)
        self.addCleanup(os.close, self.hold())
        for argv in LOOKS:
            with self.subTest(argv):
                done = self.run_here(*argv)
                self.assertNotIn("has been changing", done.stderr)

    def test_a_renewal_waits_and_goes_on_once_the_node_is_free(self):
        self.run_here("init", "phase", "certs", "all", *CONFIG)
        certificate = self.root / PKI / "apiserver.crt"
        old = certificate.read_bytes()
        argv = [self.program, "--rootfs", self.root, "certs", "renew", "apiserver", *CONFIG]
        with os.fdopen(self.hold()):
            renewal = subprocess.Popen(argv, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True)
            self.enterContext(renewal)
            self.assertTrue(any(SAYS in line for line in renewal.stderr), "the renewal ended without waiting")
            self.assertEqual(certificate.read_bytes(), old)
        said = renewal.stderr.read()
        self.assertEqual(renewal.wait(), 0, said)
        self.assertNotEqual(certificate.read_bytes(), old)

    def test_two_at_once_leave_one_authority_whose_key_fits(self):
        argv = [str(self.program), "--rootfs", str(self.root), "init", "phase", "certs", "all", *CONFIG]
        both = [subprocess.Popen(argv, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True) for _ in range(2)]
        said = [each.communicate(timeout=600)[1] for each in both]
        self.assertIn(0, [each.returncode for each in both], said)
        for each, words in zip(both, said, strict=False):
            if each.returncode:
                self.assertIn("kcluster init phase (pid ", words)
        again = self.run_here("init", "phase", "certs", "all", *CONFIG)  # it proves each pair that is there
        self.assertEqual(again.returncode, 0, again.stderr)

    def test_a_holder_that_was_killed_leaves_nothing_behind(self):
        os.close(self.hold())  # its words stay in the file, its lock does not
        done = self.run_here("init", "phase", "certs", "all", *CONFIG)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(self.path.read_bytes(), b"")


if __name__ == "__main__":
    unittest.main()
