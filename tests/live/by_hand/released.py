"""What every release has stored, as far as only a node can open it. tests/cli/released_data_test.py has the rest."""

from kclab.parts.versions import RELEASES
from live.changes import kcluster, sh
from released.recording import Recording

OLD_SECRET = ("-n", "default", "secret/old", "-o", "yaml", "--show-secrets")


class Released:
    def test_the_backup_of_every_release_gives_up_its_encrypted_secret_and_its_bundle_loads(self):
        for commit in RELEASES:
            with self.subTest(commit):
                recording = Recording(type(self), commit)
                for name in ("plain.tar", "bundle.tar"):
                    self.control.push(recording.directory / "restore/root" / name, f"/srv/{name}", "0600")
                shown = kcluster(self.control, "etcd", "objects", "/srv/plain.tar", *OLD_SECRET).check()
                self.assertIn("value: b2xk", shown.out)
                kcluster(self.control, "bundle", "load", "/srv/bundle.tar").check()
                loaded = sh(self.control, "ctr -n k8s.io images ls -q | grep ^small.test/").split()
                self.assertIn(f"small.test/kube-apiserver:{recording.old}", loaded)
                sh(self.control, f"ctr -n k8s.io images rm {' '.join(loaded)}")
