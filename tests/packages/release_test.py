"""scripts/release with a key of the test's, and what docs/install.md tells users to do with its result."""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from packages.deb_test import fields, in_fresh_root
from packages.made import ROOT, ask, only, packages

OURS, OTHER = "kcluster tests", "somebody else"
# As in docs/install.md, with the directory in the place of a web server.
SOURCE = """rm -f /etc/apt/sources.list /etc/apt/sources.list.d/* /etc/apt/apt.conf.d/*proxy*
install -D -m 0644 /given/kcluster-key.asc /etc/apt/keyrings/kcluster.asc
echo 'deb [signed-by=/etc/apt/keyrings/kcluster.asc] copy:/given/apt stable main' >/etc/apt/sources.list.d/kcluster.list
"""
INSTALL = "apt-get update >/tmp/log 2>&1 && apt-get install -y kcluster >>/tmp/log 2>&1"


class Release(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.variables = os.environ | {"GNUPGHOME": cls.enterClassContext(tempfile.TemporaryDirectory())}
        cls.addClassCleanup(ask, "gpgconf", "--kill", "gpg-agent", env=cls.variables)
        for name in (OURS, OTHER):
            ask("gpg", "--batch", "--passphrase=", "--quick-generate-key", name, "ed25519", env=cls.variables)
        cls.build = fields(only("kcluster_*.deb"))["Version"]
        cls.version = cls.build.partition("-")[0]

    def setUp(self):
        self.scratch = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.site = self.scratch / "the site"

    def release(self, key=OURS, source=None):
        words = [ROOT / "scripts/release", "--key", key, "--packages", source or packages(), self.site]
        return subprocess.run(words, capture_output=True, text=True, env=self.variables)

    def released(self, **changes):
        done = self.release(**changes)
        self.assertEqual(done.returncode, 0, done.stderr)

    def assert_refused(self, says, **changes):
        before = sorted(self.site.rglob("*"))
        done = self.release(**changes)
        self.assertIn(says, done.stderr)
        self.assertEqual((done.returncode, sorted(self.site.rglob("*"))), (3, before))

    def packages_of(self, version):
        """An empty package stands for another release."""
        source = self.scratch / version
        (source / "tree/DEBIAN").mkdir(parents=True)
        control = f"Package: kcluster\nVersion: {version}-1\nArchitecture: amd64\nMaintainer: a\nDescription: a\n"
        (source / "tree/DEBIAN/control").write_text(control)
        ask("dpkg-deb", "--build", str(source / "tree"), str(source))
        ask("sh", "-c", 'cd "$0" && sha256sum *.deb >SHA256SUMS', str(source))
        return source

    def test_a_download_is_verified_with_the_published_key_alone(self):
        self.released()
        user = {"env": os.environ | {"GNUPGHOME": str(self.scratch)}, "cwd": self.site / self.version}
        verify = ["gpg", "--no-autostart", "--verify", "SHA256SUMS.asc", "SHA256SUMS"]
        subprocess.run(["gpg", "--no-autostart", "--import", "../kcluster-key.asc"], check=True, **user)
        subprocess.run(verify, check=True, **user)
        subprocess.run(["sha256sum", "--check", "SHA256SUMS"], check=True, **user)
        with (self.site / self.version / "SHA256SUMS").open("a") as sums:
            sums.write("\n")
        self.assertEqual(subprocess.run(verify, **user).returncode, 1)

    def test_apt_installs_an_earlier_release_and_upgrades_to_this_one(self):
        self.released(source=self.packages_of("0.1.0"))
        self.released()
        script = f"{SOURCE}{INSTALL.replace('-y kcluster', '-y kcluster=0.1.0-1')}\napt-get upgrade -y >/dev/null\n"
        said = in_fresh_root(self, script + "kcluster version -o short; dpkg-query -W kcluster", self.site)
        self.assertEqual(said.split(), [f"v{self.version}", "kcluster", self.build])

    def test_apt_refuses_a_package_that_was_replaced(self):
        self.released()
        (other,) = self.packages_of("0.1.0").glob("*.deb")
        shutil.copy(other, self.site / "apt/pool" / only("kcluster_*.deb").name)
        self.assertIn("Hash Sum mismatch", in_fresh_root(self, f"{SOURCE}{INSTALL} || cat /tmp/log", self.site))

    def test_a_release_is_never_replaced_and_keeps_its_key(self):
        self.released(source=self.packages_of("0.1.0"))
        self.assert_refused("has the release 0.1.0 already", source=self.scratch / "0.1.0")
        self.assert_refused("signed with another key", key=OTHER)

    def test_an_unknown_key_and_damaged_packages_are_refused(self):
        self.assert_refused("does not name exactly one secret key", key="nobody at all")
        source = self.packages_of("0.1.0")
        next(source.glob("*.deb")).write_text("damaged")
        self.assert_refused("do not match", source=source)
