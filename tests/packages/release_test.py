"""scripts/release with a key of the test's, and what docs/install.md tells users to do with its result."""

import os
import shutil
import subprocess

from cli.release_script_test import ReleaseTest
from packages.deb_test import fields, in_fresh_root
from packages.made import only

# As in docs/install.md, with the directory in the place of a web server.
SOURCE = """rm -f /etc/apt/sources.list /etc/apt/sources.list.d/* /etc/apt/apt.conf.d/*proxy*
install -D -m 0644 /given/kcluster-key.asc /etc/apt/keyrings/kcluster.asc
echo 'deb [signed-by=/etc/apt/keyrings/kcluster.asc] copy:/given/apt stable main' >/etc/apt/sources.list.d/kcluster.list
"""
INSTALL = "apt-get update >/tmp/log 2>&1 && apt-get install -y kcluster >>/tmp/log 2>&1"


class Release(ReleaseTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.build = fields(only("kcluster_*.deb"))["Version"]
        cls.version = cls.build.partition("-")[0]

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

    def test_the_installer_takes_the_package_and_can_be_repeated(self):
        url = self.serve_site()
        self.released(url=f"{url}/{self.version}")
        offline = "rm -f /etc/apt/sources.list /etc/apt/sources.list.d/*; export no_proxy='*'"
        line = f"curl -fsSL {url}/install.sh | sh >/dev/null"
        said = in_fresh_root(self, f"{offline}\n{line}\n{line}\ndpkg-query -W kcluster", self.site)
        self.assertEqual(said.split(), ["kcluster", self.build])

    def test_apt_refuses_a_package_that_was_replaced(self):
        self.released()
        (other,) = self.packages_of("0.1.0").glob("*.deb")
        shutil.copy(other, self.site / "apt/pool" / only("kcluster_*.deb").name)
        self.assertIn("Hash Sum mismatch", in_fresh_root(self, f"{SOURCE}{INSTALL} || cat /tmp/log", self.site))
