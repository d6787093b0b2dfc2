"""Input beyond the limits of docs/formats.md is refused within 2 GB of memory."""

import gzip
import hashlib
import json
import signal
import subprocess

from cli.root import INIT, RootTest
from cli.ssh_login_test import CLUSTER, MACHINES
from extent import native_only

MEMORY_CAP = ("prlimit", f"--as={2 << 30}")
# Only for input that needs next to no work. The time to parse YAML up to a limit depends on the CPU and the build.
CAP = (*MEMORY_CAP, "--cpu=10")
BLOCK = 512


def header(name, size):
    """As kcluster writes it; it reads no other."""
    fields = {0: name, 100: "0000600", 108: "0000000", 116: "0000000", 124: f"{size:011o}", 136: "0" * 11}
    fields |= {148: " " * 8, 156: "0", 257: "ustar\x0000", 265: "root", 297: "root"}
    block = bytearray(BLOCK)
    for at, text in fields.items():
        block[at : at + len(text)] = text.encode()
    block[148:156] = f"{sum(block):06o}\0 ".encode()
    return bytes(block)


def entry(name, content):
    return header(name, len(content)) + content + bytes(-len(content) % BLOCK)


class Inputs(RootTest):
    def write_backup(self, manifest, large_file=0):
        """Its snapshot is empty. The large file takes no room on the disk."""
        checksum = f"{hashlib.sha256(manifest).hexdigest()}  manifest.json\n".encode()
        with (self.root / "backup").open("wb") as out:
            out.write(entry("snapshot.db", b""))
            if large_file:
                out.write(header("files/etc/kubernetes/large", large_file))
                out.seek(large_file, 1)
            out.write(entry("manifest.json", manifest) + entry("manifest.json.sha256", checksum) + bytes(2 * BLOCK))


@native_only("the emulator needs more than the cap")
class Limits(Inputs):
    def assert_refused(self, says, *words, cap=CAP):
        done = self.run_here(*words, inside=cap)
        self.assertNotEqual(done.returncode, -signal.SIGKILL, "it was killed, probably at the cap on CPU time")
        self.assertIn(says, done.stderr)
        self.assertIn(done.returncode, (1, 3))
        self.assertNotIn("a bug", done.stderr)

    def assert_configuration_refused(self, says, text):
        (self.root / "config.yaml").write_text(INIT + text)
        self.assert_refused(says, "config", "validate", "--config=/config.yaml")

    def assert_manifest_refused(self, says, cap=CAP):
        words = ("init", "--dry-run", "--config=/sound.yaml", "--pod-network=/manifest.yaml")
        self.assert_refused(says, *words, cap=cap)

    def write_sparse(self, name, size):
        with (self.root / name).open("wb") as out:
            out.truncate(size)

    def test_many_aliases_of_one_long_string(self):
        self.assert_configuration_refused("more than 64 MiB", f"a: &a {'x' * 100000}\nb: [{'*a,' * 50000}]")

    def test_many_anchors_around_one_long_string(self):
        opening = "".join(f"&a{level} [" for level in range(200))
        self.assert_configuration_refused("more than 64 MiB", f"a: {opening}{'x' * 500000}{']' * 200}")

    def test_depth_by_aliases(self):
        lines = [f"a{i}: &a{i} {'[' * 200}{f'*a{i - 1}' if i else 1}{']' * 200}" for i in range(40)]
        self.assert_configuration_refused("more than 250 levels", "\n".join(lines))

    def test_a_huge_file_also_behind_a_link(self):
        self.write_sparse("huge", 3 << 30)
        for name in ("manifest.yaml", "config.yaml"):
            (self.root / name).symlink_to("huge")
        self.assert_manifest_refused("larger than 64 MiB")
        self.assert_refused("larger than 3 MiB", "config", "validate", "--config=/config.yaml")
        self.assert_refused("larger than 512 MiB", "token", "list", "--kubeconfig=/huge")

    def test_a_manifest_of_millions_of_values(self):
        (self.root / "manifest.yaml").write_text(f"[{'0,' * 30_000_000}]")
        self.assert_manifest_refused("lines, commas and brackets")

    def test_a_manifest_of_millions_of_nested_lists(self):
        (self.root / "manifest.yaml").write_text(f"{'- ' * 200}0\n" * 150_000)
        self.assert_manifest_refused("manifest.yaml:20000: more than 4000000 values", MEMORY_CAP)

    def test_a_manifest_of_millions_of_tokens_that_are_no_values(self):
        (self.root / "manifest.yaml").write_text(f"[{'? ' * 30_000_000}]")
        self.assert_manifest_refused("more than 12000000 tokens", MEMORY_CAP)

    def test_a_password_file_of_many_lines(self):
        (self.root / "password").write_text("a\n" * (50 << 20))
        proxy = {"http": "http://proxy:3128", "credentials": {"username": "ana", "passwordFile": "/password"}}
        (self.root / "cluster.yaml").write_text(
            f"{json.dumps(MACHINES | {'proxy': proxy})}\n---\n{json.dumps(CLUSTER)}"
        )
        self.assert_refused("larger than 64 KiB", "config", "validate", "--file=/cluster.yaml")

    def test_an_archive_of_too_many_files(self):
        (self.root / "bundle").write_bytes(b"".join(entry(str(name), b"") for name in range(10001)) + bytes(2 * BLOCK))
        self.assert_refused("more than 10000 files", "bundle", "verify", "/bundle")

    def test_a_backup_whose_manifest_is_too_deep_or_has_too_many_values(self):
        for value in (b"[" * 200000 + b"]" * 200000, b"[" + b"[]," * 11_000_000 + b"0]"):
            self.write_backup(b'{"kind": "kcluster-backup", "version": ' + value + b"}")
            self.assert_refused("at most 512 levels and 10000000 values", "etcd", "verify", "/backup")

    def test_a_backup_with_huge_files(self):
        self.write_backup(b'{"kind": "kcluster-backup", "version": 1}', large_file=3 << 30)
        self.assert_refused("more than 512 MiB of files", "etcd", "verify", "/backup")

    def test_gigabytes_of_compressed_zeros(self):
        (self.root / "backup").write_bytes(gzip.compress(bytes(10 << 20)) * 1000)
        self.assert_refused("neither an etcd snapshot nor a tar file", "etcd", "verify", "/backup")

    def test_a_tar_file_with_a_sparse_snapshot(self):
        with (self.root / "snapshot.db").open("wb") as out:
            out.write(bytes(16) + b"\xed\xda\x0c\xed")
            out.truncate(100 << 30)
        subprocess.run(["tar", "--sparse", "-cf", "backup", "snapshot.db"], cwd=self.root, check=True)
        self.assert_refused("unpacks to more than 64 GiB", "etcd", "verify", "/backup")

    def test_a_log_of_many_urls_is_masked_within_the_cap(self):
        (self.root / "etc/hosts").write_text("http://a " * 110_000)
        (self.root / "etc/resolv.conf").write_text("http://a" * 120_000)
        self.assertIn("secrets masked", self.run_here("doctor", "--to=/support.tar", inside=CAP).stdout)


class Text(Inputs):
    def test_a_backups_manifest_sends_no_command_to_the_terminal(self):
        empty = hashlib.sha256(b"").hexdigest()
        snapshot = {"name": "snapshot.db", "size": 0, "mode": "0600", "sha256": empty, "mebibytes": []}
        manifest = {"kind": "kcluster-backup", "version": 1, "files": [snapshot], "createdBy": "a\x1b[2Jb\x9b2Jc"}
        self.write_backup(json.dumps(manifest).encode())
        self.assertIn("a[2Jb2Jc", self.run_here("etcd", "verify", "/backup").stdout)
