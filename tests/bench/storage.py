"""Backup, verify and restore beside etcdctl and etcdutl, and beside two bounds: cp with fsync, and OpenSSL's
SHA-256 of the snapshot, which has to be summed up, and by one core alone.

The database is made by a real etcd on loopback: objects of a few kB, a part of them written anew, as a
cluster leaves them.
"""

from __future__ import annotations

import os
import shutil
import socket
import subprocess
import tempfile
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from statistics import median

from bench.usage import Usage, usage
from compare import oracle
from kclab.parts import cache, versions
from kclab.shell import wait

OBJECT = 4096  # bytes
AT_ONCE = 3_000_000  # bytes in one transaction
TAKEN = 6  # times the size: its database, half as large again, the snapshot, what is made of it, logs
SIZES = (10, 200, 1000, 4000)  # MB
QUOTA = 16 << 30  # bytes: free pages count too, so 8 GB of objects do not fit into 8 GiB
TOOLS = cache.root() / "bin" / f"etcd-{versions.ETCD}"
RESTORE = oracle.ROOT / "build" / "release" / "restore_alone"


def _free_port() -> int:
    with socket.socket() as free:
        free.bind(("127.0.0.1", 0))
        return free.getsockname()[1]


class Etcd:
    """One member with that many MB, a snapshot of it, and room for what is made of it."""

    def __init__(self, megabytes: int, object_bytes: int = OBJECT) -> None:
        self.folder = Path(tempfile.mkdtemp(prefix="kcluster-bench-"))
        self._port = _free_port()
        self.url = f"http://127.0.0.1:{self._port}"
        self._server = subprocess.Popen(
            [TOOLS / "etcd", f"--data-dir={self.folder}/data", f"--listen-client-urls={self.url}",
             f"--advertise-client-urls={self.url}", f"--listen-peer-urls=unix://{self.folder}/peer.sock",
             "--unsafe-no-fsync", f"--log-outputs={self.folder}/log", "--max-txn-ops=1024",
             "--max-request-bytes=8388608", f"--quota-backend-bytes={QUOTA}", "--snapshot-count=40",
             "--snapshot-catchup-entries=10"], stdin=subprocess.DEVNULL)
        try:
            wait("etcd", 30, self._listens)
            self._fill(megabytes, object_bytes)
        except BaseException:
            self.end()
            raise

    @cached_property
    def snapshot(self) -> Path:
        path = self.folder / "snapshot.db"
        subprocess.run([*self.ctl(), str(path)], check=True, capture_output=True)
        return path

    def ctl(self) -> list[str]:
        return [str(TOOLS / "etcdctl"), f"--endpoints={self.url}", "snapshot", "save"]

    def end(self) -> None:
        self._server.kill()
        self._server.wait()
        shutil.rmtree(self.folder)

    def _listens(self) -> bool:
        with socket.socket() as line:
            return line.connect_ex(("127.0.0.1", self._port)) == 0

    def _fill(self, megabytes: int, object_bytes: int) -> None:
        objects = megabytes * 1_000_000 // (object_bytes + 100)
        at_once = AT_ONCE // object_bytes
        for first in range(0, objects, at_once):
            self._commit(b"".join(_put(number, object_bytes) for number in range(first, min(objects, first + at_once))))

    def _commit(self, transaction: bytes) -> None:
        """Over gRPC, since etcd's JSON gateway takes only a few MB a second."""
        call = ["curl", "-sS", "--noproxy", "*", "--http2-prior-knowledge", "--dump-header", "-", "--data-binary", "@-",
                "-H", "Content-Type: application/grpc", f"{self.url}/etcdserverpb.KV/Txn"]
        message = b"\0" + len(transaction).to_bytes(4, "big") + transaction
        answer = subprocess.run(call, input=message, check=True, capture_output=True).stdout
        if b"grpc-status: 0\r" not in answer:
            raise RuntimeError(f"etcd refused a transaction: {answer[:300]!r}")


def _field(number: int, content: bytes) -> bytes:
    """A field of a protobuf message that holds bytes or another message."""
    head, size = [number << 3 | 2], len(content)
    while size > 0x7F:
        head.append(size & 0x7F | 0x80)
        size >>= 7
    return bytes([*head, size]) + content


def _put(number: int, size: int) -> bytes:
    """TxnRequest.success, with a RequestOp.request_put of a key and a value."""
    name = f"/registry/configmaps/namespace-{number % 97}/object-{number * 4 // 5}"
    return _field(2, _field(2, _field(1, name.encode()) + _field(2, os.urandom(size))))


@dataclass(frozen=True)
class _Case:
    name: str
    ours: Callable[[Etcd, Path], Sequence[str]]
    theirs: Callable[[Etcd, Path], Sequence[str]]


CASES = (
    _Case("backup",
          lambda e, to: [str(oracle.KCLUSTER), "etcd", "backup", str(to), "--snapshot-only", "--endpoints", e.url],
          lambda e, to: [*e.ctl(), str(to)]),
    _Case("verified",
          lambda e, to: [str(oracle.KCLUSTER), "etcd", "backup", str(to), "--snapshot-only", "--endpoints", e.url],
          lambda e, to: ["/bin/sh", "-c", f"{' '.join(e.ctl())} {to} && {TOOLS}/etcdutl snapshot status {to}"]),
    _Case("verify",
          lambda e, _: [str(oracle.KCLUSTER), "etcd", "verify", str(e.snapshot)],
          lambda e, _: [str(TOOLS / "etcdutl"), "snapshot", "status", str(e.snapshot)]),
    _Case("restore",
          lambda e, to: [str(RESTORE), str(e.snapshot), str(to)],
          lambda e, to: [str(TOOLS / "etcdutl"), "snapshot", "restore", str(e.snapshot), "--data-dir", str(to),
                         "--bump-revision", "1000000000", "--mark-compacted"]),
)
NAMES = tuple(case.name for case in CASES)
HEADER = f"{'':<10}{'MB':>6}{'kcluster':>12}{'etcd tools':>12}{'cp, fsync':>12}{'SHA-256':>12}" \
         f"{'of tools':>10}{'of cp':>8}{'resident':>20}   spread of kcluster, tools"


def _copy(etcd: Etcd, to: Path) -> list[str]:
    return ["/bin/dd", f"if={etcd.snapshot}", f"of={to}", "bs=1M", "conv=fsync"]


def _sum_up(etcd: Etcd, _: Path) -> list[str]:
    return ["/usr/bin/openssl", "dgst", "-sha256", str(etcd.snapshot)]


def _measured(argv: Sequence[str], place: Path) -> Usage:
    """With nothing else left to be written, and the place free before and after."""
    os.sync()
    try:
        return usage(argv)
    finally:
        shutil.rmtree(place, ignore_errors=True)
        place.unlink(missing_ok=True)


def _line(case: _Case, etcd: Etcd, megabytes: int, rounds: int) -> str:
    ways = (case.ours, case.theirs, _copy, _sum_up)
    taken: list[list[Usage]] = [[] for _ in ways]
    for number in range(rounds + 1):  # the first only warms caches
        for way, kept in zip(ways, taken):
            value = _measured(way(etcd, etcd.folder / "made"), etcd.folder / "made")
            if number:
                kept.append(value)
    seconds = [[value.seconds for value in kept] for kept in taken]
    ours, theirs, copied, summed = (median(each) for each in seconds)
    memory = [max(value.resident for value in kept) / 1e6 for kept in taken]
    spread = "  ".join(f"{min(each):.2f} to {max(each):.2f}" for each in seconds[:2])
    return f"{case.name:<10}{megabytes:>6}{ours:>10.2f} s{theirs:>10.2f} s{copied:>10.2f} s{summed:>10.2f} s" \
           f"{ours / theirs:>10.2f}{ours / copied:>8.2f}{memory[0]:>9.0f} of {memory[1]:>4.0f} MB   {spread}"


def compare(names: Sequence[str], sizes: Sequence[int], rounds: int) -> None:
    """Prints a line for each case and size. To reach: 1.0 of the tools' time, a restore 1.3 of the copy's,
    64 MB resident."""
    print(HEADER, flush=True)
    for megabytes in sizes:
        if shutil.disk_usage(tempfile.gettempdir()).free < megabytes * 1_000_000 * TAKEN:
            raise RuntimeError(f"{tempfile.gettempdir()} has no {megabytes * TAKEN} MB free")
        etcd = Etcd(megabytes)
        try:
            for case in CASES:
                if case.name in names:
                    print(_line(case, etcd, megabytes, rounds), flush=True)
        finally:
            etcd.end()
