"""Backups of a real etcd that leave the machine, for real object stores on loopback."""

import hashlib
import http.client
import json
import os
import re
import signal
import subprocess
import tempfile
import threading
import time
import unittest
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qs

import oldest_libraries
import real_servers
import schemas
from bench.storage import TOOLS, Etcd
from bench.usage import usage
from extent import long
from kclab.settings import KCLUSTER
from kclab.shell import run
from real_servers import BUCKET, SECRET

OTHER_CLUSTER = "kcluster-20200101T000000Z-0123456789ab-7.tar.sealed"


@contextmanager
def proxy_to(store, refusal=lambda _: None, damage=False, listed_size=None):
    """A proxy for what our stores do not do on request. `refusal` returns an error code for a request."""

    class Relay(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def relay(self):
            upstream = http.client.HTTPConnection(store.url.removeprefix("http://"))
            sent = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            if code := refusal(self):
                return self.respond(403, f"<Error><Code>{code}</Code></Error>".encode())
            upstream.request(self.command, self.path, sent, dict(self.headers))
            response = upstream.getresponse()
            body = bytearray(response.read())
            upstream.close()
            if damage and "Range" in self.headers:
                body[len(body) // 2] ^= 1
            if listed_size:
                body = re.sub(rb"<Size>\d+", b"<Size>%d" % listed_size, body)
            return self.respond(response.status, body, response.getheader("ETag", ""))

        def respond(self, status, body, tag=""):
            self.send_response(status)
            self.send_header("ETag", tag)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        do_GET = do_PUT = do_POST = do_DELETE = relay  # noqa: N815

        def log_message(self, *_):
            pass

    with ThreadingHTTPServer(("127.0.0.1", 0), Relay) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()


class Offsite(unittest.TestCase):
    megabytes, object_bytes = 10, 4096  # two parts

    @classmethod
    def begin(cls, store):
        cls.store = cls.enterClassContext(store)
        cls.etcd = Etcd(cls.megabytes, cls.object_bytes)
        cls.addClassCleanup(cls.etcd.end)

    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.root / "key").write_bytes(os.urandom(32))
        (self.root / "key").chmod(0o600)
        self.variables = {"PATH": os.environ["PATH"], "HOME": "/home", **self.store.variables}
        self.prefix = f"{self._testMethodName}/a b+ü"
        self.location = f"s3://{BUCKET}/{self.prefix}"

    def kcluster(self, *words, stdin=b""):
        argv = [KCLUSTER, "--rootfs", self.root, "etcd", *words]
        done = subprocess.run(argv, input=stdin, env=self.variables, capture_output=True, start_new_session=True)
        done.stderr = done.stderr.decode()
        self.assertNotIn(SECRET, done.stderr)
        return done

    def result(self, *words):
        done = self.kcluster(*words, "-o", "json")
        self.assertEqual(done.returncode, 0, done.stderr)
        schemas.hold(["etcd", *words, "-o", "json"], done.stdout.decode())
        return json.loads(done.stdout)

    def backup_words(self, *flags):
        return ["backup", self.location, "--endpoints", self.etcd.url, *(flags or ["--key-file=/key"])]

    def back_up(self, *flags):
        """Its name. Names have the time in seconds."""
        time.sleep(1)
        return self.result(*self.backup_words(*flags))["snapshot"]["file"].rpartition("/")[2]

    def assert_fails(self, words, says, code=1):
        done = self.kcluster(*words)
        self.assertRegex(done.stderr, f"(?s){says}")
        self.assertEqual((done.returncode, done.stderr.count("error: ")), (code, 1), done.stderr)


class AnyStore:
    def test_a_backup_is_encrypted_uploaded_listed_and_read_again(self):
        name = self.back_up()
        stored = self.store.read(f"{self.prefix}/{name}")
        self.assertNotIn(b"/registry/", stored)
        receipt = self.store.read(f"{self.prefix}/{name}.sha256").decode()
        self.assertEqual(receipt, f"{hashlib.sha256(stored).hexdigest()}  {name}\n")
        (listed,) = self.result("backups", self.location)["backups"]
        self.assertEqual((listed["bytes"], listed["encrypted"], listed["verified"]), (len(stored), True, True))
        for place in (self.location, listed["file"]):
            seen = self.result("verify", place, "--key-file=/key")["snapshot"]
            self.assertEqual((seen["file"], seen["revision"]), (listed["file"], listed["revision"]))

    def test_with_a_key_a_plain_backup_that_somebody_put_there_is_not_chosen(self):
        name = self.back_up()
        plain = self.kcluster("decrypt", self.location, "--key-file=/key", "--to=-").stdout
        forged = "kcluster-20990101T000000Z" + name[len("kcluster-20990101T000000Z") :]
        for each in (forged, forged.removesuffix(".sealed"), OTHER_CLUSTER.removesuffix(".sealed")):
            self.store.write(f"{self.prefix}/{each}", plain)
        chosen = self.result("verify", self.location, "--key-file=/key")["snapshot"]["file"]
        self.assertEqual(chosen, f"{self.location}/{name}")
        listed = self.result("backups", self.location)["backups"]
        self.assertEqual([each["file"] for each in listed if each["encrypted"]], [chosen])

    def test_with_a_key_a_plain_object_in_the_place_of_the_prefix_is_refused_and_a_named_one_opens(self):
        self.back_up()
        plain = self.kcluster("decrypt", self.location, "--key-file=/key", "--to=-").stdout
        for name in ("emptied", "old.tar"):
            self.store.write(f"{self.prefix}/{name}", plain)
        self.assert_fails(["verify", f"{self.location}/emptied", "--key-file=/key"], "not encrypted", 3)
        named = self.kcluster("verify", f"{self.location}/old.tar", "--key-file=/key")
        self.assertEqual((named.returncode, "the key was not used" in named.stderr), (0, True), named.stderr)

    def test_retention_touches_only_this_clusters_backups(self):
        first = self.back_up()
        ancient = "kcluster-20200102T000000Z" + first[len("kcluster-20200102T000000Z") :]
        foreign = [OTHER_CLUSTER, f"{OTHER_CLUSTER}.sha256", "kcluster-20200101T000000Z.tar.sealed", "notes.txt"]
        for name in (*foreign, ancient, f"{ancient}.sha256", f"below/{ancient}"):
            self.store.write(f"{self.prefix}/{name}", b"x")
        second = self.back_up("--key-file=/key", "--keep=1", "--keep-for=1d")
        self.assertEqual({first, second, ancient} & set(self.store.names(self.prefix)), {first, second})
        third = self.back_up("--key-file=/key", "--keep=2")
        ours = [second, f"{second}.sha256", third, f"{third}.sha256"]
        self.assertCountEqual(self.store.names(self.prefix), foreign + ours)
        self.assertEqual(self.store.names(f"{self.prefix}/below"), [ancient])
        self.assert_fails(["verify", self.location], f"several clusters.*{OTHER_CLUSTER}", 3)

    def test_a_listing_of_several_pages_is_read_to_its_end(self):
        for number in range(1001):
            (self.root / f"a{number}").write_bytes(b"x")
        self.store.rclone(
            "copy", "--include=a*", "--no-check-dest", str(self.root), f"store:{BUCKET}/{self.prefix}"
        ).check()
        name = self.back_up()
        self.assertEqual(
            [each["file"] for each in self.result("backups", self.location)["backups"]], [f"{self.location}/{name}"]
        )

    def test_it_works_with_the_oldest_libcurl(self):
        self.variables["LD_LIBRARY_PATH"] = str(oldest_libraries.folder())
        self.back_up()
        name = self.back_up("--key-file=/key", "--keep=1")
        self.assertEqual(self.store.backups(self.prefix), [name])
        self.assertTrue(self.result("verify", self.location, "--key-file=/key")["snapshot"]["valid"])

    def test_wrong_credentials_are_named_by_their_source(self):
        for name in ("AWS_SECRET_ACCESS_KEY", "AWS_ACCESS_KEY_ID"):
            self.variables[name] = "wrong"
            self.assert_fails(self.backup_words(), "cannot list.*check the credentials in AWS_ACCESS_KEY_ID")


@real_servers.required
class OnSeaweedFS(AnyStore, Offsite):
    @classmethod
    def setUpClass(cls):
        cls.begin(real_servers.seaweedfs())


@real_servers.required
class OnMinio(AnyStore, Offsite):
    @classmethod
    def setUpClass(cls):
        cls.begin(real_servers.minio())

    def test_it_leaves_the_machine_unencrypted_only_on_request(self):
        self.assert_fails(self.backup_words("--keep=1"), "no terminal.*--no-encrypt", 3)
        self.assert_fails(["backup", "-", "--endpoints", self.etcd.url], "--no-encrypt", 3)
        self.assertEqual(self.store.names(self.prefix), [])
        self.assertIn(b"/registry/", self.store.read(f"{self.prefix}/{self.back_up('--no-encrypt')}"))

    def test_a_backup_goes_through_a_pipe(self):
        written = self.kcluster("backup", "-", "--endpoints", self.etcd.url, "--key-file=/key")
        self.assertTrue(written.stdout.startswith(b"kcluster-sealed-1"), written.stderr)
        self.assertIn(b"sound", self.kcluster("verify", "-", "--key-file=/key", stdin=written.stdout).stdout)
        self.assertIn("truncated", self.kcluster("verify", "-", "--key-file=/key", stdin=written.stdout[:-99]).stderr)

    def test_a_public_key_writes_what_only_the_private_key_reads(self):
        run(["openssl", "genpkey", "-algorithm", "X25519", "-out", f"{self.root}/private"]).check()
        run(["openssl", "pkey", "-in", f"{self.root}/private", "-pubout", "-out", f"{self.root}/public"]).check()
        (self.root / "public").chmod(0o600)
        (self.root / "local").mkdir()
        for location in (self.location, "/local"):
            self.location = location
            self.back_up("--public-key=/public")
            name = self.back_up("--public-key=/public", "--keep=1")
            self.assertEqual(len(self.result("backups", self.location)["backups"]), 1)
            self.assertIn(name, self.result("verify", self.location, "--key-file=/private")["snapshot"]["file"])
        self.assert_fails(["verify", self.location, "--key-file=/public"], "specify the private key", 3)
        self.assert_fails(self.backup_words("--encrypt", "--key-file=/public"), "is a public key, not a secret key", 3)
        self.assert_fails(self.backup_words("--public-key=/private"), "not an X25519 public key", 3)

    def test_the_newest_good_backup_is_not_a_damaged_one(self):
        good, newest = self.back_up(), self.back_up()
        stored = bytearray(self.store.read(f"{self.prefix}/{newest}"))
        stored[len(stored) // 2] ^= 1
        self.store.write(f"{self.prefix}/{newest}", bytes(stored))
        done = self.kcluster("verify", self.location, "--key-file=/key")
        self.assertIn(good, done.stdout.decode())
        self.assertRegex(done.stderr, f"warning: .*{newest}.*damaged")
        self.assert_fails(["verify", f"{self.location}/{newest}", "--key-file=/key"], "damaged")

    def test_a_wrong_key_is_no_reason_to_take_an_older_backup(self):
        self.back_up()
        (self.root / "old").write_bytes((self.root / "key").read_bytes())
        (self.root / "old").chmod(0o600)
        (self.root / "key").write_bytes(os.urandom(32))
        self.back_up()
        self.assert_fails(["verify", self.location, "--key-file=/old"], "the key is wrong")

    def test_a_drill_takes_a_location(self):
        self.back_up()
        words = ["etcd", "drill", self.location, f"--key-file={self.root}/key", f"--work-dir={self.root}"]
        done = subprocess.run(
            [KCLUSTER, *words, f"--etcd-binary={TOOLS}/etcd"], env=self.variables, capture_output=True
        )
        self.assertIn(b"can be restored", done.stdout, done.stderr)

    def test_a_store_that_fails_loses_nothing(self):
        self.back_up()
        before, words = self.store.names(self.prefix), self.backup_words("--key-file=/key", "--keep=1")
        time.sleep(1)
        down = f"--s3-endpoint=http://127.0.0.1:{real_servers.free_ports(1)[0]}"
        self.assert_fails([*words, down], "no response from.*that the store is running")
        with proxy_to(self.store, damage=True) as url:
            self.assert_fails(
                [*words, f"--s3-endpoint={url}"], "differs from what was uploaded.*no older backup was removed"
            )
        self.store.process.send_signal(signal.SIGSTOP)
        try:
            self.assert_fails([*words, "--s3-timeout=1"], "in time.*raise --s3-timeout")
        finally:
            self.store.process.send_signal(signal.SIGCONT)
        self.assertEqual(self.store.names(self.prefix), before)
        self.assert_fails(["backups", "s3://no-such-bucket"], "NoSuchBucket.*create it")

    def refuse(self, refusal):
        self.variables["AWS_ENDPOINT_URL"] = self.enterContext(proxy_to(self.store, refusal))

    def test_a_backup_beyond_the_limit_is_not_downloaded(self):
        self.back_up()
        self.variables["AWS_ENDPOINT_URL"] = self.enterContext(proxy_to(self.store, listed_size=(64 << 30) + 1))
        self.assert_fails(["verify", self.location, "--key-file=/key"], "is larger than 64 GiB")

    def test_a_key_that_is_limited_to_its_prefix_finds_the_newest_backup(self):
        def outside(request):
            listed = parse_qs(request.path.partition("?")[2]).get("prefix")
            return listed and not listed[0].startswith(f"{self.prefix}/") and "AccessDenied"

        self.refuse(outside)
        self.assert_fails(["verify", self.location], "there is no backup", 3)
        name = self.back_up()
        for place in (self.location, f"{self.location}/", f"{self.location}/{name}"):
            self.assertIn(name, self.result("verify", place, "--key-file=/key")["snapshot"]["file"])

    def test_a_bucket_with_a_lock_takes_backups_and_keeps_them(self):
        def locked(request):
            if request.command == "PUT" and "Content-MD5" not in request.headers:
                return "InvalidRequest"
            return request.command == "DELETE" and "ObjectLocked"

        self.refuse(locked)
        self.back_up()
        time.sleep(1)
        done = self.kcluster(*self.backup_words("--key-file=/key", "--keep=1"))
        self.assertRegex(done.stderr, "warning: .*once their lock has expired")
        self.assertEqual((done.returncode, len(self.store.backups(self.prefix))), (0, 2))

    def test_no_timer_is_installed_with_a_key_that_cannot_write_or_read(self):
        words = self.backup_words("--key-file=/key", "--install-timer")
        self.refuse(lambda request: request.command == "PUT" and "AccessDenied")
        self.assert_fails(words, "cannot write.*s3:PutObject")
        self.refuse(lambda request: "Range" in request.headers and "AccessDenied")
        self.assert_fails(words, "cannot download.*s3:GetObject")
        self.assertEqual((list(self.root.rglob("*.timer")), self.store.names(self.prefix)), ([], []))

    def test_a_key_that_cannot_clear_interrupted_uploads_gets_a_warning(self):
        self.refuse(lambda request: "&uploads" in request.path and "AccessDenied")
        done = self.kcluster(*self.backup_words())
        self.assertEqual(done.returncode, 0)
        self.assertIn("s3:AbortMultipartUpload", done.stderr)

    def test_a_full_store_keeps_its_backups(self):
        disk = self.enterContext(tempfile.TemporaryDirectory())
        run(["mount", "-t", "tmpfs", "-o", "size=200m", "store", disk]).check()
        self.addCleanup(run, ["umount", "--lazy", disk])
        full = self.enterContext(real_servers.minio(data=disk))
        self.variables |= full.variables
        kept = self.back_up()
        run(["fallocate", "--length", str(os.statvfs(disk).f_bavail * 4096 - 4_000_000), f"{disk}/filler"]).check()
        self.assert_fails(self.backup_words("--key-file=/key", "--keep=1"), "cannot upload.*(free|space)")
        self.assertEqual(full.backups(self.prefix), [kept])

    def test_settings_come_from_the_files_of_aws_and_a_private_ca_counts(self):
        secure = self.enterContext(real_servers.minio(tls=True))
        self.variables = {"HOME": "/home", "AWS_PROFILE": "site"}
        self.assert_fails(self.backup_words(), r"no credentials.*\[site\] of /home/.aws/credentials", 3)
        aws = self.root / "home/.aws"
        aws.mkdir(parents=True)
        (aws / "credentials").write_text(real_servers.CREDENTIALS.replace("default", "site").replace("\n", "\r\n"))
        (aws / "config").write_text(f"[profile site]\nendpoint_url = {secure.url}/\n")
        self.assert_fails(self.backup_words(), "not trusted.*--s3-ca-file")
        (self.root / "ca.crt").write_bytes(secure.ca.read_bytes())
        self.assertEqual([self.back_up("--key-file=/key", "--s3-ca-file=/ca.crt")], secure.backups(self.prefix))


@long
@real_servers.required
class EightGigabytes(Offsite):
    megabytes, object_bytes = 8020, 1_400_000

    @classmethod
    def setUpClass(cls):
        cls.begin(real_servers.minio())

    def test_memory_stays_flat(self):
        variables = [f"{name}={value}" for name, value in self.variables.items()]
        command = ["/usr/bin/env", "-i", *variables, str(KCLUSTER), "--rootfs", str(self.root), "etcd"]
        for words in (self.backup_words(), ["verify", self.location, "--key-file=/key"]):
            used = usage([*command, *words])
            print(f"{words[0]}: {used.seconds:.0f} s, {used.resident / 1e6:.0f} MB")
            self.assertLess(used.resident, 200e6)
        self.assertGreater(self.result("backups", self.location)["backups"][0]["bytes"], 8e9)
