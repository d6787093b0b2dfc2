"""Servers outside the cluster get longer to accept a connection than the 5 s that a node gets."""

import os
import tempfile
from pathlib import Path

from cli.root import RootTest
from servers import proxy, web_server

HOST = "slow.invalid"
DELAY = 6  # seconds; as when the first name server is down
FILES = {
    "network.yaml": "{apiVersion: v1, kind: Namespace, metadata: {name: network}}",
    "bucket/index.html": "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>",
}


class SlowConnection(RootTest):
    @classmethod
    def setUpClass(cls):
        folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.certificate = web_server.certify(folder, (HOST,))
        (folder / "served" / HOST / "bucket").mkdir(parents=True)
        for name, text in FILES.items():
            (folder / "served" / HOST / name).write_text(text)
        cls.port = web_server.start(cls.addClassCleanup, folder, "127.0.0.1", 0)

    def setUp(self):
        super().setUp()
        (self.root / "ca.crt").write_bytes(self.certificate.read_bytes())
        self.proxy = self.enterContext(proxy.tunnelling(self.port, DELAY))

    def run_through_proxy(self, *words, **variables):
        return self.run_here(*words, env={"PATH": os.environ["PATH"], "https_proxy": self.proxy.url, **variables})

    def list_backups(self, timeout):
        store = ["s3://bucket", f"--s3-endpoint=https://{HOST}", "--s3-ca-file=/ca.crt", f"--s3-timeout={timeout}"]
        return self.run_through_proxy("etcd", "backups", *store, AWS_ACCESS_KEY_ID="id", AWS_SECRET_ACCESS_KEY="key")

    def assert_connected_once(self, done):
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(self.proxy.asked, [f"{HOST}:443"])

    def test_a_manifest_is_downloaded(self):
        words = ["init", "phase", "control-plane", "controller-manager", "--config=/sound.yaml"]
        done = self.run_through_proxy(*words, f"--pod-network=https://{HOST}/network.yaml", SSL_CERT_FILE="/ca.crt")
        self.assert_connected_once(done)

    def test_a_store_may_take_as_long_as_its_timeout_allows(self):
        self.assert_connected_once(self.list_backups(timeout=300))

    def test_a_store_that_takes_longer_is_given_up(self):
        self.assertRegex(self.list_backups(timeout=1).stderr, "(?s)in time.*raise --s3-timeout")
