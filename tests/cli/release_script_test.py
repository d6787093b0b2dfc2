"""What scripts/release signs, with empty packages. tests/packages/release_test.py installs a real release."""

import functools
import http.server
import os
import re
import shutil
import subprocess
import tempfile
import threading
import unittest
from pathlib import Path

from packages.made import ROOT, ask, packages

OURS, OTHER = "kcluster tests", "somebody else"


class QuietHandler(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


class ReleaseTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.variables = os.environ | {"GNUPGHOME": cls.enterClassContext(tempfile.TemporaryDirectory())}
        cls.addClassCleanup(ask, "gpgconf", "--kill", "gpg-agent", env=cls.variables)
        for name in (OURS, OTHER):
            ask("gpg", "--batch", "--passphrase=", "--quick-generate-key", name, "ed25519", env=cls.variables)

    def setUp(self):
        self.scratch = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.site = self.scratch / "the site"

    def serve_site(self):
        """Returns its address."""
        server = http.server.HTTPServer(("127.0.0.1", 0), functools.partial(QuietHandler, directory=self.site))
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return f"http://127.0.0.1:{server.server_port}"

    def release(self, key=OURS, source=None, url=""):
        words = [ROOT / "scripts/release", "--key", key, "--packages", source or packages(), self.site]
        words += ["--url", url] if url else []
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


class ReleaseScript(ReleaseTest):
    def offered(self):
        return re.findall("Version: (.*)-1", (self.site / "apt/dists/stable/main/binary-amd64/Packages").read_text())

    def test_apt_is_offered_only_what_a_signature_of_ours_covers(self):
        self.released(source=self.packages_of("0.1.0"))
        planted = self.packages_of("9.9.9")
        shutil.copy(next(planted.glob("*.deb")), self.site / "apt/pool")
        shutil.copytree(planted, self.site / "9.9.9")
        shutil.copy(self.site / "0.1.0/SHA256SUMS.asc", self.site / "9.9.9")
        (earlier,) = (self.site / "0.1.0").glob("*.deb")
        shutil.copy(next(planted.glob("*.deb")), self.site / "apt/pool" / earlier.name)
        done = self.release(source=self.packages_of("0.2.0"))
        self.assertEqual((done.returncode, sorted(self.offered())), (0, ["0.1.0", "0.2.0"]), done.stderr)
        self.assertRegex(done.stderr, "not offered .*9.9.9-1_amd64.deb")
        self.assertEqual((self.site / "apt/pool" / earlier.name).read_bytes(), earlier.read_bytes())
        earlier.write_text("exchanged")
        self.assert_refused("do not match their signed SHA256SUMS", source=self.packages_of("0.3.0"))

    def test_a_release_whose_last_signature_fails_leaves_nothing(self):
        self.released(source=self.packages_of("0.1.0"))
        before = sorted(self.site.rglob("*"))
        gpg = self.scratch / "gpg"
        gpg.write_text(f'#!/bin/sh\ncase "$*" in *--clearsign*) exit 2;; esac\nexec {shutil.which("gpg")} "$@"\n')
        gpg.chmod(0o755)
        self.variables = self.variables | {"PATH": f"{self.scratch}:{os.environ['PATH']}"}
        self.assertEqual(self.release(source=self.packages_of("0.4.0")).returncode, 2)
        self.assertEqual(sorted(self.site.rglob("*")), before)

    def test_after_a_change_of_the_key_the_earlier_releases_are_still_offered(self):
        self.released(source=self.packages_of("0.1.0"))
        (self.site / "kcluster-key.asc").unlink()
        self.released(key=OTHER, source=self.packages_of("0.2.0"))
        self.assertEqual(sorted(self.offered()), ["0.1.0", "0.2.0"])

    def test_a_release_is_never_replaced_and_keeps_its_key(self):
        self.released(source=self.packages_of("0.1.0"))
        self.assert_refused("has the release 0.1.0 already", source=self.scratch / "0.1.0")
        self.assert_refused("signed with another key", key=OTHER, source=self.packages_of("0.2.0"))

    def test_an_unknown_key_and_damaged_packages_are_refused(self):
        source = self.packages_of("0.1.0")
        self.assert_refused("does not name exactly one secret key", key="nobody at all", source=source)
        next(source.glob("*.deb")).write_text("damaged")
        self.assert_refused("do not match", source=source)
