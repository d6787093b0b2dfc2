"""Valid age files and keys of the kinds that kcluster does not read."""

import base64
import gzip
import subprocess

import real_servers
from cli.root import RootTest


class UnreadKindsOfAge(RootTest):
    def setUp(self):
        super().setUp()
        self.age, keygen = (real_servers.from_debian("age", program) for program in ("age", "age-keygen"))
        subprocess.run([keygen, "-o", self.root / "key"], check=True, capture_output=True)

    def assert_named(self, content, says):
        (self.root / "backup").write_bytes(content)
        done = self.run_here("etcd", "verify", "/backup", "--key-file=/key")
        self.assertRegex(done.stderr, f"(?s){says}.*age --decrypt")
        self.assertEqual(done.returncode, 3)

    def test_an_armored_file_is_not_called_damaged(self):
        encrypt = [self.age, "--encrypt", "--armor", "--identity", self.root / "key"]
        armored = subprocess.run(encrypt, input=bytes(40000), check=True, capture_output=True).stdout
        for content in (armored, b"\r\n " + armored.replace(b"\n", b"\r\n"), gzip.compress(armored)):
            self.assert_named(content, "is an ASCII-armored age file")

    def test_a_post_quantum_file_is_not_blamed_on_the_key(self):
        """Debian's age is too old to write one, so this has only the shape of its header."""
        share, key = (base64.b64encode(bytes(size)).rstrip(b"=") for size in (1120, 32))
        header = b"age-encryption.org/v1\n-> mlkem768x25519 %s\n%s\n--- %s\n" % (share, key, key)
        self.assert_named(header + bytes(100), "for a post-quantum key")
