"""Backups of a real etcd open with the keys that their owner has, also without kcluster."""

import json
import random
import subprocess
import tarfile

import real_servers
from bench.storage import TOOLS
from kclab.settings import KCLUSTER, KUBERNETES
from kclab.shell import run
from live.offsite_test import Offsite


@real_servers.required
class BackupKeys(Offsite):
    megabytes = 1

    @classmethod
    def setUpClass(cls):
        cls.begin(real_servers.minio())
        cls.age, cls.keygen = (real_servers.from_debian("age", program) for program in ("age", "age-keygen"))

    def setUp(self):
        super().setUp()
        self.recipients = [self.age_key(name) for name in ("usual", "spare")]
        (self.root / "recipients").write_text("\ufeff# the team\r\n{}\r\n\r\n{} ".format(*self.recipients))

    def age_key(self, name):
        run([self.keygen, "-o", f"{self.root}/{name}"]).check()
        return run([self.keygen, "-y", f"{self.root}/{name}"]).check().out.strip()

    def pem_key(self, name):
        run(["openssl", "genpkey", "-algorithm", "X25519", "-out", f"{self.root}/{name}"]).check()
        run(["openssl", "pkey", "-in", f"{self.root}/{name}", "-pubout", "-out", f"{self.root}/{name}.pub"]).check()

    def write_file(self, **backup):
        machines = {"apiVersion": "kcluster.dev/v1alpha1", "kind": "Machines"}
        machines["machines"] = [{"name": "cka-control", "address": "192.0.2.1", "role": "control-plane"}]
        machines["backup"] = {"destination": self.location, **backup}
        cluster = f"apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\nkubernetesVersion: {KUBERNETES}"
        (self.root / "cluster.yaml").write_text(f"{json.dumps(machines)}\n---\n{cluster}\n")
        self.variables["PATH"] = str(self.root)  # without ssh, nothing is sent to that address

    def test_age_and_kcluster_open_a_backup_with_each_recipients_key(self):
        self.back_up("--public-key=/recipients")
        name = self.back_up("--public-key=/recipients", "--keep=1")
        self.assertEqual((self.store.backups(self.prefix), name[-8:]), ([name], ".tar.age"))
        stored = self.store.read(f"{self.prefix}/{name}")
        for key in ("usual", "spare"):
            theirs = run([self.age, "--decrypt", "--identity", f"{self.root}/{key}"], stored).check().raw
            self.assertIn(b"/registry/", theirs)
            self.assertEqual(self.kcluster("decrypt", self.location, f"--key-file=/{key}", "--to=-").stdout, theirs)
        self.age_key("other")
        for key in ("other", "key"):
            self.assert_fails(["verify", self.location, f"--key-file=/{key}"], "any of its recipients", 3)

    def test_kcluster_reads_what_age_wrote_and_notices_any_change(self):
        run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", f"{self.root}/ssh"]).check()
        plain = self.etcd.snapshot.read_bytes()
        written = run([self.age, "-R", f"{self.root}/ssh.pub", "-r", self.recipients[1]], plain).check().raw
        decrypt = ["decrypt", "-", "--key-file=/spare", "--to=-"]
        self.assertEqual(self.kcluster(*decrypt, stdin=written).stdout, plain)
        chunks = written.index(b"\n--- ") + 65
        drawn = random.Random(1).sample(range(len(written)), 5)
        for at in (*range(chunks, 0, -7), chunks + 65552, len(written) - 1, *drawn):
            for changed in (written[:at], written[:at] + bytes([written[at] ^ 1]) + written[at + 1 :]):
                done = self.kcluster(*decrypt, stdin=changed)
                self.assertEqual((done.returncode in (1, 3), done.stdout), (True, b""), (at, done.stderr))

    def test_a_recipient_with_a_typo_or_a_key_of_the_wrong_kind_is_refused(self):
        (self.root / "recipients").chmod(0o600)
        self.assert_fails(self.backup_words("--key-file=/recipients"), "is a public key", 3)
        self.assert_fails(self.backup_words("--public-key=/usual"), "contains a private age key", 3)
        self.assert_fails(self.backup_words("--public-key=/missing"), "there is no public key /missing", 3)
        first, second = self.recipients
        (self.root / "recipients").write_text(f"{first}\n{second[:9]}{'qp'[second[9] == 'q']}{second[10:]}\n")
        self.assert_fails(self.backup_words("--public-key=/recipients"), "line 2 of /recipients", 3)
        self.assertEqual(self.store.names(self.prefix), [])

    def test_every_format_is_decrypted_to_a_private_archive_and_no_file_is_overwritten(self):
        self.pem_key("pem")
        formats = {"--public-key=/pem.pub": "--key-file=/pem", "--public-key=/recipients": "--key-file=/usual"}
        formats |= {flag: flag for flag in ("--key-file=/key", "--passphrase-fd=0")}
        for number, (writing, reading) in enumerate(formats.items()):
            self.kcluster("backup", f"/{number}", "--endpoints", self.etcd.url, "--encrypt", writing, stdin=b"words")
            done = self.kcluster("decrypt", f"/{number}", reading, f"--to=/{number}.tar", stdin=b"words")
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertEqual((self.root / f"{number}.tar").stat().st_mode & 0o777, 0o600)
            with tarfile.open(self.root / f"{number}.tar") as archive:
                self.assertIn(b"/registry/", archive.extractfile(archive.next()).read())
        self.assert_fails(["decrypt", "/0", "--key-file=/pem", "--to=/pem"], "/pem exists, and is not empty", 3)

    def test_the_machines_file_gives_the_location_and_the_key(self):
        name = self.back_up("--public-key=/recipients")
        self.write_file(publicKey="recipients", keyFile="spare")
        self.assertIn(name, self.result("verify", "-f", "/cluster.yaml")["snapshot"]["file"])
        for program in ("setpriv", "setsid", "sh"):
            (self.root / program).symlink_to(f"/usr/bin/{program}")
        drill = ["etcd", "drill", "-f", f"{self.root}/cluster.yaml", f"--work-dir={self.root}"]
        done = subprocess.run(
            [KCLUSTER, *drill, f"--etcd-binary={TOOLS}/etcd"], env=self.variables, capture_output=True
        )
        self.assertIn(b"can be restored", done.stdout, done.stderr)
        self.assertIn(name, self.result("decrypt", "-f", "/cluster.yaml", "--to=/plain")["decrypted"]["backup"])

    def test_two_keys_that_are_not_a_pair_are_refused(self):
        self.pem_key("one")
        self.pem_key("two")
        self.age_key("other")
        for public, private in (("one.pub", "two"), ("one.pub", "key"), ("recipients", "other"), ("recipients", "one")):
            self.write_file(publicKey=public, keyFile=private)
            self.assert_fails(["backup", "-f", "/cluster.yaml"], f"{private} does not belong to .*{public}", 3)
