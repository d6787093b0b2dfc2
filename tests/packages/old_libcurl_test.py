"""With the libcurl of RHEL 9's version, which takes no CA from memory."""

import os
import tempfile
from pathlib import Path

import oldest_libraries
from cli.root import RootTest
from packages.made import KCLUSTER
from servers import web_server

EMPTY_BUCKET = "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>"


@oldest_libraries.required
class OldLibcurl(RootTest):
    program = KCLUSTER

    @classmethod
    def setUpClass(cls):
        folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.certificate = web_server.certify(folder, ("localhost",))
        (folder / "served/localhost/bucket").mkdir(parents=True)
        (folder / "served/localhost/bucket/index.html").write_text(EMPTY_BUCKET)
        cls.port = web_server.start(cls.addClassCleanup, folder, "127.0.0.1", 0)
        cls.variables = {"PATH": os.environ["PATH"], "LD_PRELOAD": str(oldest_libraries.libcurl_of_rhel9())}

    def list_backups(self, certificate):
        (self.root / "ca.crt").write_bytes(certificate.read_bytes())
        store = ["s3://bucket", f"--s3-endpoint=https://localhost:{self.port}", "--s3-ca-file=/ca.crt"]
        login = {"AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "key"}
        return self.run_here("etcd", "backups", *store, env=self.variables | login)

    def test_a_server_of_the_named_ca_is_trusted_and_the_loader_has_nothing_to_say(self):
        done = self.list_backups(self.certificate)
        self.assertEqual((done.returncode, done.stderr), (0, ""))

    def test_a_server_of_another_ca_is_not(self):
        done = self.list_backups(web_server.certify(self.root, ("localhost",)))
        self.assertIn("certificate", done.stderr)
        self.assertNotEqual(done.returncode, 0)
