"""Several real etcd servers with one cluster's data, which upload to one prefix in MinIO."""

import itertools
import re
import time
from pathlib import Path

import real_servers
from bench.storage import TOOLS
from kclab.shell import run, wait
from live.offsite_test import Offsite, proxy_to

KEY = "--key-file=/key"


def field(number, content):
    return bytes([number << 3 | 2, len(content)]) + content


METADATA = field(1, b"kube-system") + field(5, b"01234567-89ab-4def-8123-456789abcdef")
KUBE_SYSTEM = b"k8s\0" + field(1, field(1, b"v1") + field(2, b"Namespace")) + field(2, field(1, METADATA))


def etcdctl(url, *words, stdin=None):
    return run([f"{TOOLS}/etcdctl", f"--endpoints={url}", *words], stdin)


@real_servers.required
class Histories(Offsite):
    @classmethod
    def setUpClass(cls):
        cls.store = cls.enterClassContext(real_servers.minio())

    def setUp(self):
        super().setUp()
        self.writes = itertools.count()
        self.original = self.start("original")
        etcdctl(self.original, "put", "/registry/namespaces/kube-system", stdin=KUBE_SYSTEM).check()

    def start(self, name):
        url, peer = (f"http://127.0.0.1:{port}" for port in real_servers.free_ports(2))
        argv = [TOOLS / "etcd", f"--data-dir={self.root / name}", "--unsafe-no-fsync", f"--listen-peer-urls={peer}"]
        argv += [f"--listen-client-urls={url}", f"--advertise-client-urls={url}"]
        self.enterContext(real_servers.running(argv, self.root / f"{name}.log"))
        wait("etcd", 60, lambda: etcdctl(url, "endpoint", "health").ok)
        return url

    def restored(self):
        """With a new token and a raised revision, as kcluster restores."""
        etcdctl(self.original, "snapshot", "save", f"{self.root}/db").check()
        flags = ["--initial-cluster-token=new", f"--bump-revision={int(time.time()) * 10000}", "--mark-compacted"]
        run([f"{TOOLS}/etcdutl", "snapshot", "restore", f"{self.root}/db", f"--data-dir={self.root}/b", *flags]).check()
        return self.start("b")

    def night(self, url):
        """The backup's name."""
        time.sleep(1)
        etcdctl(url, "put", "/registry/configmaps/default/orders", str(next(self.writes))).check()
        return Path(self.result("backup", self.location, "--endpoints", url, KEY, "--keep=2")["snapshot"]["file"]).name

    def forget_markers(self):
        """The rest is what version 0.2.0 writes."""
        self.store.rclone("delete", f"store:{real_servers.BUCKET}/{self.prefix}/histories").check()

    def test_a_copy_prunes_only_its_own_backups_and_a_restore_asks_which_history(self):
        originals, copies = [self.night(self.original) for _ in range(2)], []
        self.forget_markers()
        copy = self.restored()
        for _ in range(3):
            copies.append(self.night(copy))
            self.assertCountEqual(self.store.backups(self.prefix), originals[-2:] + copies[-2:])
            originals.append(self.night(self.original))
        self.assert_fails(["verify", self.location, KEY], f"several histories.*{originals[-1]}.*{copies[-1]}", 3)
        self.assertTrue(self.result("verify", f"{self.location}/{originals[-1]}", KEY)["snapshot"]["valid"])
        first, second, *rest = (each["history"] for each in self.result("backups", self.location)["backups"])
        self.assertNotEqual(first, second)
        self.assertEqual(rest, [first, second])
        self.assertEqual(len(self.store.names(f"{self.prefix}/histories")), 4)

    def test_a_successor_ages_out_the_old_backups_and_the_old_machine_does_not_outrank_it(self):
        older, last = (self.night(self.original) for _ in range(2))
        successor = self.restored()
        wait("the older one to go", 300, lambda: self.night(successor) and older not in self.store.names(self.prefix))
        newest = self.night(successor)
        chosen = self.kcluster("verify", self.location, KEY)
        self.assertIn(newest, chosen.stdout.decode())
        self.assertRegex(chosen.stderr, f"from before a restore.*{last}")
        returned = self.kcluster("backup", self.location, "--endpoints", self.original, KEY, "--keep=1")
        self.assertRegex(returned.stderr, f"warning: another history .*{newest}")
        self.assertEqual(len(self.store.backups(self.prefix)), 3)
        self.assert_fails(["verify", self.location, KEY], f"several histories.*{newest}", 3)

    def test_a_run_lists_ten_thousand_backups_once(self):
        old = self.root / "old"
        old.mkdir()
        for age in range(1, 10_001):
            taken = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime(time.time() - 1200 * age))
            (old / f"kcluster-{taken}-0123456789ab-1.tar.sealed").touch()
        self.store.rclone("copy", "--transfers=16", str(old), f"store:{real_servers.BUCKET}/once").check()
        asked = []
        self.variables["AWS_ENDPOINT_URL"] = self.enterContext(proxy_to(self.store, lambda it: asked.append(it.path)))
        self.location = f"s3://{real_servers.BUCKET}/once"
        for words in (["backup", self.location, "--endpoints", self.original], ["verify", self.location]):
            asked.clear()
            self.result(*words, KEY)
            pages = [path for path in asked if re.search("[?&]prefix=once%2F(&|$)", path) and "list-type" in path]
            self.assertEqual(len(pages), len(set(pages)))
            self.assertEqual([("continuation-token" in path) for path in pages[:2]], [False, True])
