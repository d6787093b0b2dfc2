"""Real object stores and Prometheus for tests and the bench, on loopback or in a lab's own network."""

import os
import shutil
import socket
import subprocess
import sys
import tempfile
import unittest
from contextlib import ExitStack, contextmanager
from pathlib import Path

from kclab.locks import turn
from kclab.settings import CACHE, GATEWAY
from kclab.shell import run, wait

HOME = CACHE / "servers"
KEY_ID, SECRET = "kclustertest", "not-a-real/secret+0123456789"
BUCKET = "backups"
CREDENTIALS = f"[default]\naws_access_key_id = {KEY_ID}\naws_secret_access_key = {SECRET}\n"
SILENT_DNS = """import signal, socket
server = socket.socket(type=socket.SOCK_DGRAM)
server.bind(("127.0.0.53", 53))
signal.pause()"""

required = unittest.skipUnless(shutil.which("micromamba"), "micromamba is not installed")


def from_conda(package, program):
    prefix = HOME / package
    with turn(HOME):
        if not (prefix / "complete").exists():
            run(["micromamba", "create", "-qy", "-p", str(prefix), "-c", "conda-forge", package]).check()
            (prefix / "complete").touch()
    return str(prefix / "bin" / program)


def from_debian(package, program):
    """Unpacked, not installed: the package would start its service on this machine."""
    root = HOME / f"{package}.deb"
    with turn(HOME), tempfile.TemporaryDirectory() as scratch:
        if not (root / "complete").exists():
            run(["env", f"--chdir={scratch}", "apt-get", "download", package]).check()
            run(["dpkg-deb", "--extract", str(next(Path(scratch).glob("*.deb"))), str(root)]).check()
            (root / "complete").touch()
    return str(root / "usr/bin" / program)


def free_ports(count):
    with ExitStack() as stack:
        sockets = [stack.enter_context(socket.create_server(("127.0.0.1", 0))) for _ in range(count)]
        return [each.getsockname()[1] for each in sockets]


@contextmanager
def running(argv, log, variables=None):
    with (
        Path(log).open("wb") as output,
        subprocess.Popen(argv, env=os.environ | (variables or {}), stdout=output, stderr=output) as server,
    ):
        try:
            yield server
        finally:
            server.kill()


class Store:
    """A running store with one bucket. rclone is the tests' own, independent view of it."""

    def __init__(self, url, process, inside=(), ca=None):
        self.url, self.process, self.inside, self.ca = url, process, inside, ca
        self.variables = {"AWS_ACCESS_KEY_ID": KEY_ID, "AWS_SECRET_ACCESS_KEY": SECRET, "AWS_ENDPOINT_URL": url}
        if ca:
            self.variables["AWS_CA_BUNDLE"] = str(ca)
        wait("the store", 120, lambda: self.rclone("mkdir", f"store:{BUCKET}").ok, 0.3)

    def rclone_command(self):
        remote = {"TYPE": "s3", "PROVIDER": "Other", "ENDPOINT": self.url}
        remote |= {"ACCESS_KEY_ID": KEY_ID, "SECRET_ACCESS_KEY": SECRET}
        settings = [f"RCLONE_CONFIG_STORE_{name}={value}" for name, value in remote.items()]
        options = ["--config=/dev/null", "--retries=1", "--low-level-retries=1", "--no-check-certificate"]
        return [*self.inside, "/usr/bin/env", "-i", *settings, from_conda("rclone", "rclone"), *options]

    def rclone(self, *words, stdin=None):
        return run([*self.rclone_command(), *words], stdin)

    def names(self, prefix):
        return sorted(self.rclone("lsf", "--files-only", f"store:{BUCKET}/{prefix}").check().out.splitlines())

    def backups(self, prefix):
        return [name for name in self.names(prefix) if not name.endswith(".sha256")]

    def read(self, key):
        return self.rclone("cat", f"store:{BUCKET}/{key}").check().raw

    def write(self, key, content):
        self.rclone("rcat", f"store:{BUCKET}/{key}", stdin=content).check()


@contextmanager
def minio(lab=None, tls=False, data=None):
    """In a lab it listens at the gateway's address."""
    host, inside = (GATEWAY, ("ip", "netns", "exec", lab.switch)) if lab else ("127.0.0.1", ())
    port, console = free_ports(2)
    with tempfile.TemporaryDirectory(dir="/var/tmp") as name:
        folder = Path(name)
        if tls:
            request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=lab"
            files = ["-keyout", f"{folder}/private.key", "-out", f"{folder}/public.crt"]
            run([*request.split(), "-addext", f"subjectAltName=IP:{host}", *files]).check()
        argv = [*inside, from_conda("minio-server", "minio"), "server", str(data or folder / "data")]
        argv += [f"--certs-dir={folder}", f"--address={host}:{port}", f"--console-address={host}:{console}"]
        variables = {"MINIO_ROOT_USER": KEY_ID, "MINIO_ROOT_PASSWORD": SECRET, "MINIO_UPDATE": "off"}
        variables |= {"MINIO_BROWSER": "off", "MINIO_CI_CD": "1", "HOME": name}
        with running(argv, folder / "log", variables) as server:
            url = f"{'https' if tls else 'http'}://{host}:{port}"
            yield Store(url, server, inside, folder / "public.crt" if tls else None)


@contextmanager
def seaweedfs():
    kinds = [f"{part}.port{suffix}" for part in ("master", "volume", "filer", "s3") for suffix in ("", ".grpc")]
    ports = dict(zip(kinds, free_ports(len(kinds)), strict=True))
    with tempfile.TemporaryDirectory(dir="/var/tmp") as name:
        argv = [from_conda("seaweedfs", "weed"), "server", f"-dir={name}", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-s3"]
        argv += ["-master.telemetry=false", "-s3.port.iceberg=0", "-master.volumeSizeLimitMB=200", "-volume.max=40"]
        argv += [f"-{kind}={port}" for kind, port in ports.items()]
        with running(argv, f"{name}/log", {"AWS_ACCESS_KEY_ID": KEY_ID, "AWS_SECRET_ACCESS_KEY": SECRET}) as server:
            yield Store(f"http://127.0.0.1:{ports['s3.port']}", server)


@contextmanager
def tinyproxy(lab, port, login, names, silent_dns=False):
    """At the lab's gateway, which it also takes those names for. Yields its log."""
    with tempfile.TemporaryDirectory() as name, ExitStack() as stack:
        folder = Path(name)
        (folder / "hosts").write_text(f"{GATEWAY} {' '.join(names)}\n")
        (folder / "config").write_text(
            f"Listen {GATEWAY}\nPort {port}\nBasicAuth {' '.join(login)}\nLogLevel Connect\n"
        )
        start = 'mount --bind "$0/hosts" /etc/hosts && exec "$1" -d -c "$0/config"'
        inside = ["ip", "netns", "exec", lab.switch]
        if silent_dns:
            (folder / "resolv.conf").write_text("nameserver 127.0.0.53\noptions timeout:30\n")
            start = f'mount --bind "$0/resolv.conf" /etc/resolv.conf && {start}'
            stack.enter_context(running([*inside, sys.executable, "-c", SILENT_DNS], folder / "dns.log"))
            wait("the DNS server", 10, lambda: "127.0.0.53:53 " in run([*inside, "ss", "-lun"]).out)
        with running([*inside, "sh", "-c", start, name, from_debian("tinyproxy-bin", "tinyproxy")], folder / "log"):
            wait("the proxy", 10, lambda: f":{port} " in run([*inside, "ss", "-ltn"]).out)
            yield folder / "log"
