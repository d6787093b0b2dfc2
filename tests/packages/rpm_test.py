"""The RPM, as far as Debian's rpm can tell: no RHEL has run it."""

import re
import tempfile
import unittest
from pathlib import Path

from packages.made import KCLUSTER, ask, only
from packages.program_test import NEEDED


class Rpm(unittest.TestCase):
    def test_it_installs_the_program_and_leaves_no_file(self):
        root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        rpm = ["rpm", "--root", str(root), "--dbpath", "/database", "--nodeps", "--noscripts"]
        ask(*rpm, "--install", "--force-debian", str(only("*.x86_64.rpm")))
        self.assertEqual((root / "usr/bin/kcluster").read_bytes(), KCLUSTER.read_bytes())
        self.assertIn("kubeadm version", ask(str(root / "usr/lib/kcluster/kubeadm"), "version"))
        for name in ("lib/systemd/system/kubelet.service.d/10-kcluster.conf", "share/man/man1/kcluster-init.1.gz"):
            self.assertTrue((root / "usr" / name).is_file(), name)
        ask(*rpm, "--erase", "--force-debian", "kcluster")
        self.assertEqual([path for path in (root / "usr").rglob("*") if not path.is_dir()], [])

    def test_it_requires_the_programs_libraries_in_forms_that_rhel_provides(self):
        required = ask("rpm", "--query", "--package", "--requires", str(only("*.x86_64.rpm")))
        self.assertEqual(set(re.findall(r"(?m)^lib\S+?\.so\.\d+", required)), NEEDED | {"libcurl.so.4"})
        self.assertEqual(re.findall("libcurl.*", required), ["libcurl.so.4()(64bit)"])
