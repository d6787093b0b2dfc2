"""The backups, bundles and journals of every release open without a node. tests/live/released_data_test.py continues
its interrupted commands."""

import json
import subprocess
import tarfile
import tempfile
import unittest
from pathlib import Path

import schemas
from cli.released_examples_test import RELEASED, WITHOUT_NETWORK
from kclab.parts.versions import FIFTH_RELEASE, RELEASES, SECOND_RELEASE, THIRD_RELEASE
from kclab.settings import KCLUSTER
from kclab.shell import run

# By recorded state, what today's program has to say is unfinished.
UNFINISHED = {
    "restore": "a restore of /root/plain.tar was started",
    "upgrade": "an upgrade of this node is unfinished",
    "change": "`kcluster reconfigure apply` was interrupted",
    "recovery": "a restore of several members was started",
}


class Release:
    """The tests of one archive."""

    @classmethod
    def setUpClass(cls):
        cls.directory = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        run(["tar", "-xf", str(cls.archive), "-C", str(cls.directory)]).check()
        cls.old, cls.new = json.loads((cls.directory / "versions.json").read_text())

    def is_since(self, release):
        return RELEASES.index(self.archive.name[:7]) >= RELEASES.index(release)

    def result(self, *words, root=""):
        """The recorded files name addresses, which nothing may try here."""
        words = [*words, "-o", "json"]
        argv = [*WITHOUT_NETWORK, str(KCLUSTER), *(["--rootfs", root] if root else []), *words]
        done = subprocess.run(argv, cwd=self.directory, capture_output=True, text=True, stdin=subprocess.DEVNULL)
        self.assertEqual(done.returncode, 0, done.stderr)
        schemas.hold(words, done.stdout)
        return json.loads(done.stdout)

    def assert_opens(self, backup, version, *key):
        verified = self.result("etcd", "verify", backup, *key)
        self.assertEqual((verified["snapshot"]["valid"], verified["archive"]["kubernetesVersion"]), (True, version))
        plain = self.directory / f"{Path(backup).name}.decrypted"
        self.result("etcd", "decrypt", backup, *key, "--to", str(plain))
        with tarfile.open(plain) as archive:
            self.assertIn(b"BEGIN", archive.extractfile("files/etc/kubernetes/pki/ca.key").read())

    def test_its_backups_open(self):
        self.assert_opens("restore/root/plain.tar", self.old)
        self.assert_opens("restore/root/sealed.tar", self.old, "--key-file=restore/root/key")
        (before_upgrade, *_) = self.directory.glob("upgrade/var/lib/kcluster/upgrade/before-*.tar")
        self.assertTrue(self.result("etcd", "verify", str(before_upgrade))["snapshot"]["valid"])
        if self.is_since(THIRD_RELEASE):
            (listed,) = self.result("etcd", "backups", "bucket")["backups"]
            self.assert_opens(listed["file"], self.new, "--key-file=laptop/root/backup.key")

    def test_its_bundles_open(self):
        self.assertIn(self.old, json.dumps(self.result("bundle", "verify", "restore/root/bundle.tar")))
        if self.is_since(FIFTH_RELEASE):
            created = json.loads((self.directory / "laptop/root/site.json").read_text())["bundle"]
            bundle = self.result("bundle", "verify", "laptop/root/site.tar", "--bundle-key=laptop/root/sign.pub")[
                "bundle"
            ]
            self.assertEqual((bundle["signature"], bundle["systems"]), ("good", created["systems"]))

    def test_its_journals_say_what_is_unfinished(self):
        count = 2 + self.is_since(SECOND_RELEASE) + self.is_since(THIRD_RELEASE)
        for state, message in list(UNFINISHED.items())[:count]:
            with self.subTest(state):
                self.assertIn(message, self.result("history", root=state)["unfinished"]["message"])
        upgrade = self.result("upgrade", "status", root="upgrade")["upgrade"]
        self.assertEqual((upgrade["from"], upgrade["to"]), (self.old, self.new))

    def test_its_history_is_listed(self):
        listed = {each["command"] for each in self.result("history", root="upgrade")["history"]}
        wanted = {f"kcluster {command}" for command in ("init", "etcd restore", "reconfigure apply", "upgrade apply")}
        self.assertEqual(listed & wanted, wanted if self.is_since(THIRD_RELEASE) else set())


for path in (each for commit in RELEASES for each in RELEASED.glob(f"{commit}*.tar.xz")):
    name = "Release_" + path.name.removesuffix(".tar.xz").replace("-", "_")
    globals()[name] = type(name, (Release, unittest.TestCase), {"archive": path, "__module__": __name__})
