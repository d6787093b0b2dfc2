"""The installer of a release on loopback, with a script as the program. tests/packages installs the real package."""

import os
import subprocess

from cli.release_script_test import OTHER, ReleaseTest
from packages.made import ask

VERSION = "0.1.0"


class Installer(ReleaseTest):
    def setUp(self):
        super().setUp()
        self.url, self.prefix = self.serve_site(), self.scratch / "my programs"
        self.publish(VERSION)
        self.files = self.site / VERSION

    def publish(self, version):
        source = self.packages_of(version)
        for architecture in ("amd64", "arm64"):
            program = source / f"kcluster-{version}-linux-{architecture}/kcluster"
            program.parent.mkdir()
            program.write_text(f"#!/bin/sh\necho v{version}\n")
            program.chmod(0o755)
            ask("tar", "-czf", f"{program.parent}.tar.gz", "-C", str(source), program.parent.name)
        ask("sh", "-c", 'cd "$0" && sha256sum *.deb *.tar.gz >SHA256SUMS', str(source))
        self.released(source=source, url=f"{self.url}/{version}")

    def install(self):
        line = ["sh", "-c", 'curl -fsSL "$0/install.sh" | sh -s -- --prefix "$1"', self.url, self.prefix]
        return subprocess.run(line, capture_output=True, text=True, env=os.environ | {"no_proxy": "*"})

    def installed_version(self):
        return ask(str(self.prefix / "bin/kcluster")).strip()

    def assert_installs_nothing(self, says):
        done = self.install()
        self.assertEqual((done.returncode, says in done.stderr, self.prefix.exists()), (1, True, False), done)

    def test_it_can_be_repeated_and_takes_a_later_release(self):
        for _ in range(2):
            done = self.install()
            self.assertEqual((done.returncode, self.installed_version()), (0, f"v{VERSION}"), done)
        self.publish("0.2.0")
        self.assertEqual((self.install().returncode, self.installed_version()), (0, "v0.2.0"))
        self.assertEqual(os.listdir(self.prefix / "lib/kcluster"), ["kcluster"])

    def test_a_changed_download_is_refused(self):
        for tarball in self.files.glob("*.tar.gz"):
            tarball.write_bytes(tarball.read_bytes() + b"\0")
        self.assert_installs_nothing("does not match its signed checksum")

    def test_checksums_that_another_key_has_signed_are_refused(self):
        sign = ("gpg", "--yes", "--armor", "--local-user", OTHER, "--detach-sign")
        ask(*sign, str(self.files / "SHA256SUMS"), env=self.variables)
        self.assert_installs_nothing("is not signed with the release's key")

    def test_an_older_release_does_not_pass_for_the_newest(self):
        self.publish("0.2.0")
        ask("cp", "-rT", str(self.files), str(self.site / "0.2.0"))
        self.assert_installs_nothing("the release 0.2.0 has no download")

    def test_somebody_elses_program_stays(self):
        own = self.prefix / "bin/kcluster"
        own.parent.mkdir(parents=True)
        own.write_text("mine")
        self.assertIn("is not from this installer", self.install().stderr)
        own.symlink_to(own.rename(self.scratch / "mine"))
        self.assertIn("is not from this installer", self.install().stderr)
        self.assertEqual(own.read_text(), "mine")

    def test_an_address_that_the_shell_would_run_is_refused(self):
        self.assert_refused("--url needs", source=self.packages_of("0.2.0"), url="https://a/'$(id)'")
