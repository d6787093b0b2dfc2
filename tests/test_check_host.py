"""scripts/check-host names what keeps a machine from running nodes. Each fault is made in a namespace of its own."""

import os
import subprocess
import tempfile
import unittest

from kclab.settings import REPOSITORY

NO_NODES = os.environ.get("KCLUSTER_NO_NODES", "")
READ_ONLY_PROC = "mount -o remount,bind,ro /proc;"
# What precedes the command, and what the error says. $0 is an empty directory.
FAULTS = {
    "setpriv --bounding-set=-sys_admin": "may not create namespaces",
    "taskset -c 0": "there is 1 CPU",
    READ_ONLY_PROC: "/proc/sys is read-only",
    "mount -t tmpfs none /sys/fs/cgroup;": "no writable cpu controller",
    "mount -t tmpfs -o size=3g none $0; KCLUSTER_CACHE=$0": "has 3 GB free",
    "mount -t tmpfs -o noexec none $0; KCLUSTER_CACHE=$0": "noexec",
    "mount -t tmpfs none $0; echo MemTotal: 2000000 kB >$0/m; mount --bind $0/m /proc/meminfo;": "2048 MB of memory",
}


@unittest.skipIf(NO_NODES, "this machine cannot run nodes to begin with")
class Host(unittest.TestCase):
    def run_with(self, fault, command, **variables):
        environment = {name: value for name, value in os.environ.items() if name not in ("CI", "KCLUSTER_NO_NODES")}
        with tempfile.TemporaryDirectory() as empty:
            argv = ["unshare", "--mount", "sh", "-ec", f"{fault} {command}", empty]
            return subprocess.run(argv, cwd=REPOSITORY, env=environment | variables, capture_output=True, text=True)

    def test_each_fault_gets_one_error_with_a_remedy(self):
        for fault, says in FAULTS.items():
            with self.subTest(says):
                done = self.run_with(fault, "scripts/check-host")
                self.assertRegex(done.stderr, f"^error: .*{says}.*\n  try: .+\n$")
                self.assertEqual(done.returncode, 1)

    def test_the_lab_stops_before_it_builds_anything(self):
        done = self.run_with(READ_ONLY_PROC, "scripts/lab --lab refused up")
        self.assertEqual((done.returncode, done.stderr.splitlines()[:-1]), (1, ["error: /proc/sys is read-only"]))

    def test_without_nodes_the_other_suites_run_and_the_rest_is_skipped_but_fails_in_ci(self):
        fault = f"{READ_ONLY_PROC} mkdir -p build/test-results; mount --bind $0 build/test-results;"
        command = "scripts/test tests/test_unity.py Journey"
        done = self.run_with(fault, command)
        self.assertRegex(
            done.stdout, r"8 skipped: /proc/sys is read-only; try: .*\n.*\n\d+ passed, 0 failed, 8 skipped"
        )
        in_ci = self.run_with(fault, command, CI="true")
        self.assertRegex(in_ci.stdout, r"\d+ passed, 8 failed, 0 skipped")
        self.assertEqual((done.returncode, in_ci.returncode), (0, 1))
