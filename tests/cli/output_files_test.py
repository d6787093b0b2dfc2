"""Every file that a user names for a command's output is treated alike."""

import fcntl
import os
import re
import stat
import subprocess
import tarfile
from pathlib import Path

from cli.help_pages import commands, sections
from cli.root import KCLUSTER, SOUND, RootTest

PAGE = "kcluster-init.1"
OUT = f"/out/{PAGE}"
# By the flag or argument that names the output.
WRITERS = {
    "bundle create --to": ("bundle", "create", "--to", OUT),
    "config migrate --to": ("config", "migrate", "--old-config=/sound.yaml", "--to", OUT),
    "doctor --to": ("doctor", "--to", OUT),
    "etcd backup PLACE": ("etcd", "backup", OUT),
    "etcd decrypt --to": ("etcd", "decrypt", "/backup", "--to", OUT),
    "etcd restore plan --to": ("etcd", "restore", "plan", "/backup", "--to", OUT),
    "man --output-dir": ("man", "--output-dir", "/out"),
    "status --textfile": ("status", "-o", "prometheus", "--textfile", OUT),
}
# Only the refusals of these are tried here. bundle_create_test.py and tests/etcd let them write.
NEED_SERVERS = ("bundle create --to", "etcd backup PLACE", "etcd restore plan --to")
READ = {
    *("BACKUP", "FILE", "LOCATION", "--bundle", "--bundle-key", "--cacert", "--cert", "--config", "--discovery-file"),
    *("--etcd-binary", "--file", "--from", "--identity-file", "--join-config", "--key", "--key-file", "--old-config"),
    *("--patches", "--plan", "--public-key", "--s3-ca-file", "--s3-credentials-file", "--sign-key"),
}
# The node's own directories, and a kubeconfig, into which `apply` merges its entries.
NOT_REPLACED = {"--cert-dir", "--kubeconfig-dir", "--rootfs", "--work-dir", "--kubeconfig"}
RECORDED = Path(__file__).parents[1] / "released/4ebcbc8.tar.xz"


def paths_in(help_text):
    parts = sections(help_text)
    flags = re.findall(r"(?m)^  (?:-\w, |    )(?:--[\w-]+, )?(--[\w-]+) (?:FILE|DIRECTORY)\b", parts.get("Flags", ""))
    return flags + re.findall(r"(?m)^  (BACKUP|DIRECTORY|FILE|LOCATION|PLACE)\b", parts.get("Arguments", ""))


class Outputs(RootTest):
    def setUp(self):
        super().setUp()
        self.out = self.root / OUT[1:]
        self.out.parent.mkdir()
        with tarfile.open(RECORDED) as recorded:
            (backup,) = (each for each in recorded if each.name.endswith(".tar.age"))
            (self.root / "backup").write_bytes(recorded.extractfile(backup).read())
            (self.root / "key").write_bytes(recorded.extractfile("./laptop/root/backup.key").read())
        (self.root / "key").chmod(0o600)
        (self.root / "kubeconfig").write_text(
            "{current-context: a, contexts: [{name: a, context: {cluster: a, user: a}}], users: [{name: a, user: {}}],"
            " clusters: [{name: a, cluster: {server: 'https://127.0.0.1:1'}}]}"
        )

    def write(self, name):
        further = {"decrypt": ["--key-file=/key"], "-o": ["--kubeconfig=/kubeconfig", "--timeout=1s"]}
        words = WRITERS[name]
        return self.run_here(*words, *further.get(words[1], []))

    def writers(self, but=()):
        for name in sorted(WRITERS.keys() - set(but)):
            for each in self.out.parent.iterdir():
                each.unlink()
            yield name

    def test_every_path_that_a_command_takes_is_known_to_be_read_or_written(self):
        found = {(" ".join(words), path) for words, told in commands([]) for path in paths_in(told)}
        written = {f"{command} {path}" for command, path in found if path not in READ | NOT_REPLACED}
        self.assertEqual(written, WRITERS.keys())

    def test_a_file_of_another_kind_stays(self):
        others = {"text": b"a: 1\n", "binary": bytes(range(256)) * 8}
        for name in ("doctor --to", "etcd decrypt --to", "config migrate --to"):
            self.write(name)
            others[name] = self.out.read_bytes()
            self.out.unlink()
        others["etcd backup PLACE"] = others.pop("etcd decrypt --to")
        for name in self.writers():
            for kind, content in others.items():
                if kind != name:
                    with self.subTest(name, over=kind):
                        self.out.write_bytes(content)
                        done = self.write(name)
                        self.assertIn(f"{OUT} exists, and is not", done.stderr)
                        self.assertEqual((done.returncode, self.out.read_bytes() == content), (3, True))

    def test_a_pipe_stays_also_behind_a_link(self):
        os.mkfifo(self.root / "pipe")
        for name in self.writers():
            for make in (os.mkfifo, lambda path: path.symlink_to("../pipe")):
                with self.subTest(name):
                    make(self.out)
                    self.assertIn(f"{OUT} is not a regular file", self.write(name).stderr)
                    self.assertTrue(stat.S_ISFIFO(self.out.stat().st_mode))
                self.out.unlink()

    def test_it_goes_where_a_link_leads_and_honours_the_umask(self):
        self.addCleanup(os.umask, os.umask(0o077))
        target = self.root / "tmp/target"
        for name in self.writers(but=NEED_SERVERS):
            with self.subTest(name):
                self.out.symlink_to("../tmp/target")
                said = self.write(name).stderr
                self.assertTrue(self.out.is_symlink() and target.exists(), said)
                self.assertEqual(stat.S_IMODE(target.stat().st_mode), 0o600)
            target.unlink(missing_ok=True)

    def test_it_replaces_its_own_earlier_output(self):
        for name in self.writers(but=(*NEED_SERVERS, "etcd decrypt --to")):
            with self.subTest(name):
                self.write(name)
                self.out.chmod(0o400)
                said = self.write(name).stderr
                self.assertNotEqual(stat.S_IMODE(self.out.stat().st_mode), 0o400, said)

    def test_a_second_writer_is_refused(self):
        for name in self.writers(but=NEED_SERVERS):
            temporary = self.out.with_name(f".{PAGE}.kcluster")
            with self.subTest(name), temporary.open("w") as others:
                fcntl.flock(others, fcntl.LOCK_EX)
                self.assertIn("another process is writing it", self.write(name).stderr)
                self.assertEqual((self.out.exists(), temporary.exists()), (False, True))

    def test_a_name_for_standard_output_is_refused_wherever_that_leads(self):
        (self.root / "stdout").symlink_to("/proc/self/fd/1")
        words = [KCLUSTER, "config", "migrate", "--old-config=-", "--new-config", self.root / "stdout"]
        with self.out.open("w") as redirected:
            done = subprocess.run(words, input=SOUND, stdout=redirected, stderr=subprocess.PIPE, text=True, check=False)
        self.assertRegex(done.stderr, "(?s)is not a regular file.*without --to")
