"""The README's commands in a bare Debian 13 root, typed with sudo by a user in a shallow clone of the last commit.

The root gets this machine's kernel, its way to the package servers, and micromamba. The tests build on each other.
"""

import re
import shutil
import subprocess
import unittest
from pathlib import Path

from kclab import mounts
from kclab.settings import CACHE, REPOSITORY
from kclab.shell import run

ROOT = CACHE / "hosts/debian13"
HOME = "/home/user"
LAB = "sudo scripts/lab --lab debian13"
NETWORK_SETTINGS = ("/etc/resolv.conf", "/etc/hosts", "/etc/pip.conf", "/etc/ssl/certs/ca-certificates.crt")
HOST_STATE = """grep -r . /proc/sys/kernel/panic* /proc/sys/vm/overcommit_memory /etc/apt/sources.list*
findmnt -lno TARGET | grep -vx /run/netns; ls -A /run/netns 2>&-; sudo ls -A /root; find . ! -user user"""


class Debian13Host(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        mounts.delete(ROOT, within=CACHE)
        cls.addClassCleanup(mounts.delete, ROOT, within=CACHE)
        ROOT.mkdir(parents=True)
        bootstrap = ["unshare", "--mount", "mmdebstrap", "--variant=minbase", "--include=sudo,git,ca-certificates"]
        run([*bootstrap, "trixie", str(ROOT)]).check()
        run(["cp", "--parents", *(each for each in NETWORK_SETTINGS if Path(each).exists()), str(ROOT)]).check()
        run(["git", "clone", "--depth=1", REPOSITORY.as_uri(), f"{ROOT}{HOME}/kcluster"]).check()
        if micromamba := shutil.which("micromamba"):
            run(["install", "-D", micromamba, f"{ROOT}{HOME}/.local/bin/micromamba"]).check()
        user = f"useradd -p '*' user; chown -R user: {HOME}; echo 'user ALL=NOPASSWD: ALL' >/etc/sudoers.d/user"
        run(["chroot", str(ROOT), "sh", "-ec", user]).check()
        hold = ["unshare", "--mount", str(Path(__file__).with_name("hold_root.sh")), str(ROOT)]
        cls.holder = cls.enterClassContext(subprocess.Popen(hold, stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        assert cls.holder.stdout.readline() == b"ready\n"
        cls.addClassCleanup(cls.type, f"{LAB} down")
        cls.before = cls.type(HOST_STATE)

    @classmethod
    def type(cls, line):
        """What it printed, which is also shown as it comes. It has to succeed."""
        enter = ["nsenter", f"--target={cls.holder.pid}", "--mount", "runuser", "--login", "user", "--command"]
        argv, printed = [*enter, f"exec 2>&1; cd kcluster; {line}"], ""
        with subprocess.Popen(argv, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True) as typed:
            for each in typed.stdout:
                print(each, end="", flush=True)
                printed += each
        assert typed.returncode == 0, f"{line}: {printed[-3000:]}"
        return printed

    def test_1_the_lab_gives_a_working_cluster(self):
        self.assertEqual(self.type("which cc c++ clang go cmake python3 || true"), "")
        self.assertIn("run it with sudo", self.type("! scripts/lab up"))
        self.assertEqual(len(re.findall("reaches the web server", self.type(f"{LAB} up"))), 3)
        self.type(f"{LAB} node exec cka-control kcluster check --timeout=2m")
        self.type(f"{LAB} down")

    def test_2_the_quick_tests_pass(self):
        printed = self.type("sudo scripts/test")
        self.assertIn("Journey: 7 passed", printed)
        self.assertIn("2 skipped: optional: the published manifests", printed)
        self.assertRegex(printed, r"\d{4} passed, 0 failed, 2 skipped\n$")

    def test_3_the_package_is_built_from_a_source_archive_and_installs(self):
        self.type("mkdir ../sources; git archive HEAD | tar -xC ../sources")
        self.type(
            "cd ../sources; sudo scripts/package --native && sudo apt-get install -y ./build/packages/kcluster_*.deb"
        )
        self.assertIn("kcluster version v", self.type("kcluster version"))

    def test_4_the_host_is_left_as_it_was(self):
        self.assertEqual(self.type(HOST_STATE), self.before)

    def test_5_a_contributor_builds_and_tests_with_its_own_compiler_and_libraries(self):
        self.type("sudo scripts/setup-build --tests && cmake --preset fast && cmake --build --preset fast")
        self.assertRegex(self.type("scripts/test unit Journey"), "7 skipped: the lab .* needs root")
