"""Manifests of pod networks from files and URLs: what is refused before anything changes, and what is taken."""

import hashlib
import os
import tempfile
import unittest
from pathlib import Path

from cli.root import ROOT, RootTest
from extent import OPTIONAL
from servers import proxy, web_server

FLANNEL = """apiVersion: v1
kind: ConfigMap
metadata: {name: kube-flannel-cfg}
data: {net-conf.json: '{"Network": "100.99.0.0/16"}'}
"""
PUBLISHED = ROOT.parent / "shared/manifests"
GITHUB = "raw.githubusercontent.com"
RELEASES = {
    "calico-v3.32.1": "projectcalico/calico/v3.32.1/manifests",
    "flannel-v0.28.9": "flannel-io/flannel/v0.28.9/Documentation",
}
TAKEN = "--cluster-cidr=100.99.0.0/16"
WITH_SYSTEM_CAS = 'mount --bind "$0" /etc/ssl/certs && exec "$@"'


class PodNetworkManifests(RootTest):
    @classmethod
    def setUpClass(cls):
        scratch = tempfile.TemporaryDirectory()
        cls.addClassCleanup(scratch.cleanup)
        folder = Path(scratch.name)
        cls.certificate = web_server.certify(folder, ("localhost", "manifests.invalid", GITHUB))
        cls.port = web_server.start(cls.addClassCleanup, folder, "127.0.0.1", 0)
        cls.url = f"https://localhost:{cls.port}"
        files = {
            "localhost/flannel.yaml": FLANNEL,
            "localhost/page": "\n<!DOCTYPE html>",
            "localhost/latest.redirect": f"{cls.url}/flannel.yaml",
            "localhost/plain.redirect": f"http://localhost:{cls.port}/flannel.yaml",
            "manifests.invalid/flannel.yaml": FLANNEL,
            f"{GITHUB}/projectcalico/calico/v3.31.7/manifests/tigera-operator.yaml": FLANNEL,
        }
        for release, place in RELEASES.items():
            files |= {f"{GITHUB}/{place}/{path.name}": path.read_text() for path in (PUBLISHED / release).glob("*")}
        for name, text in files.items():
            (folder / "served" / name).parent.mkdir(parents=True, exist_ok=True)
            (folder / "served" / name).write_text(text)

    def setUp(self):
        super().setUp()
        (self.root / "ca.crt").write_bytes(self.certificate.read_bytes())
        (self.root / "flannel.yaml").write_text(FLANNEL)
        (self.root / "other,one.yaml").write_text("{apiVersion: v1, kind: Namespace, metadata: {name: other}}")

    def init(self, *sources, inside=(), **variables):
        """The phase that shows podSubnet."""
        environment = {"PATH": os.environ["PATH"], "SSL_CERT_FILE": "/ca.crt", **variables}
        words = ["init", "phase", "control-plane", "controller-manager", "--config=/sound.yaml"]
        words += [each if each.startswith("--") else f"--pod-network={each}" for each in sources]
        return self.run_here(*words, env=environment, inside=inside, cwd="/")

    def by_name(self, *sources):
        """Our server stands in for GitHub, behind a proxy. Returns the result and how often it was asked."""
        with proxy.tunnelling(self.port) as tunnel:
            return self.init(*sources, https_proxy=tunnel.url), len(tunnel.asked)

    def assert_taken(self, done):
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(done.stderr.count("podSubnet is not set, so it is taken from flannel's network"), 1)
        manifest = self.root / "etc/kubernetes/manifests/kube-controller-manager.yaml"
        self.assertIn(TAKEN, manifest.read_text())
        manifest.unlink()

    def test_no_source_replaces_an_earlier_one(self):
        self.assert_taken(self.init("/flannel.yaml", "/other,one.yaml"))
        self.assert_taken(self.init(f"/flannel.yaml,{self.url}/flannel.yaml"))

    def test_a_url_is_followed_and_its_checksum_compared(self):
        self.assert_taken(self.init(f"{self.url}/latest#sha256={hashlib.sha256(FLANNEL.encode()).hexdigest()}"))

    @unittest.skipUnless(PUBLISHED.is_dir(), f"{OPTIONAL}the published manifests are not in ../shared/manifests")
    def test_a_name_stands_for_the_published_release_and_takes_the_clusters_subnet(self):
        (self.root / "calico").mkdir()
        with (self.root / "sound.yaml").open("a") as config:
            config.write("networking: {podSubnet: 100.77.0.0/16}\n")
        for name, release in (("calico:v3.32.1", "Calico v3.32.1"), ("flannel", "flannel v0.28.9")):
            done, asked = self.by_name(name)
            self.assertEqual((done.returncode, asked > 0), (0, True), done.stderr)
            self.assertIn(f"using {release}", done.stderr)
            manifest = self.root / "etc/kubernetes/manifests/kube-controller-manager.yaml"
            self.assertIn("--cluster-cidr=100.77.0.0/16", manifest.read_text())
            manifest.unlink()

    def test_a_file_wins_over_the_network_of_its_name(self):
        for name in ("calico", "flannel:mine"):
            (self.root / name).write_text(FLANNEL)
            done, asked = self.by_name(name)
            self.assert_taken(done)
            self.assertEqual(asked, 0)

    def test_a_release_that_is_unknown_or_altered_is_refused(self):
        before = self.snapshot()
        for sources, says in (
            (["calico:v3.31.7"], "(?s)tigera-operator.yaml has the SHA-256 .*not the file that its project published"),
            (["calico:v3.1.0"], '(?s)does not know the release "v3.1.0" of calico.*v3.32.1'),
            (["calico", "/flannel.yaml"], "just one of calico"),
            (["bridge", "--tunnel-checksum-offload=false"], "only for the pod network vxlan"),
            (["calico", "--network-policies=true"], "only for the pod networks bridge and vxlan"),
        ):
            with self.subTest(says):
                done, _ = self.by_name(*sources)
                self.assertNotEqual(done.returncode, 0)
                self.assertRegex(done.stderr, says)
        self.assertEqual(self.snapshot(), before)

    def test_the_users_proxy_counts(self):
        with proxy.tunnelling(self.port) as tunnel:
            variables = {"https_proxy": tunnel.url, "no_proxy": "localhost"}
            done = self.init("https://manifests.invalid/flannel.yaml", f"{self.url}/flannel.yaml", **variables)
        self.assert_taken(done)
        self.assertEqual(tunnel.asked, ["manifests.invalid:443"])

    def test_the_systems_cas_count_unless_the_user_names_others(self):
        """In a store of one CA: a starved emulator cannot parse the real one within the handshake's time limit."""
        store = Path(self.enterContext(tempfile.TemporaryDirectory()))
        inside = ("unshare", "--map-root-user", "--mount", "sh", "-c", WITH_SYSTEM_CAS, str(store))
        url, other_ca = f"{self.url}/flannel.yaml", web_server.certify(self.root, ("localhost",))

        (store / "ca-certificates.crt").write_bytes(self.certificate.read_bytes())
        self.assert_taken(self.init(url, inside=inside, SSL_CERT_FILE=""))
        self.assertIn("not trusted", self.init(url, inside=inside, SSL_CERT_FILE=f"/{other_ca.name}").stderr)

        (store / "ca-certificates.crt").write_bytes(other_ca.read_bytes())
        before = self.snapshot()
        done = self.init(url, inside=inside, SSL_CERT_FILE="")
        self.assertNotEqual(done.returncode, 0)
        self.assertRegex(done.stderr, "(?s)not trusted.*SSL_CERT_FILE")
        self.assertEqual(self.snapshot(), before)

    def test_what_cannot_be_used_is_named_and_nothing_changes(self):
        before = self.snapshot()
        for sources, says in (
            ([f"{self.url}/flannel.yaml#sha256={'0' * 64}"], "has the SHA-256 [0-9a-f]{64}, not the expected"),
            (["/flannel.yaml#sha256=abc"], 'invalid SHA-256 "abc"'),
            ([f"{self.url}/gone?token=s3cret"], "/gone: the server responded with HTTP status 404"),
            ([f"{self.url}/page"], "is a web page"),
            ([f"{self.url}/plain"], 'Protocol "http"'),
            (["http://localhost/a.yaml"], "is not an https URL"),
            (["https://me:s3cret@localhost/a.yaml"], "contains a user name or password"),
            (["bridge", "/flannel.yaml"], '"bridge" cannot be combined'),
            (["/sound.yaml"], "/sound.yaml:1: this is not a Kubernetes object"),
        ):
            with self.subTest(says):
                done = self.init(*sources)
                self.assertNotEqual(done.returncode, 0)
                self.assertRegex(done.stderr, says)
                self.assertNotIn("s3cret", done.stderr)
        self.assertEqual(self.snapshot(), before)
