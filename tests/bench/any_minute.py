"""What the saved changes cost: their timer on a control plane, and a restore that uses a day of them."""

import gzip
import hashlib
import json
import random
import shutil
import struct
import subprocess
import tempfile
import time
import urllib.request
from base64 import b64encode
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta, timezone
from pathlib import Path
from statistics import median, quantiles

from bench.changes import fresh_lab
from bench.storage import Etcd
from bench.usage import usage
from kclab.settings import CONTROL, KCLUSTER
from live.changes import kcluster, sh
from live.ssh_site import Site

WRITES_A_MINUTE, OBJECTS = 600, 2000
SAVE = "kcluster etcd backup /var/lib/kcluster/backups --changes-only"
STAMP = "%Y%m%dT%H%M%SZ"
WORDS = [random.Random(number).randbytes(5).hex().encode() for number in range(400)]
TEXTS = [b" ".join(random.Random(number).choices(WORDS, k=180)) for number in range(OBJECTS)]  # 2 kB each


def _varint(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + _varint(number >> 7)


def _entry(key, revision):
    """An mvccpb.KeyValue."""
    value = TEXTS[revision % OBJECTS]
    numbers = b"\x10" + _varint(revision) + b"\x18" + _varint(revision) + b"\x20\x01"
    return b"\x0a" + _varint(len(key)) + key + numbers + b"\x2a" + _varint(len(value)) + value


def _counted(data):
    return struct.pack("<Q", len(data)) + data


def _frame(header, moment):
    """One minute, as docs/formats.md describes it. It also makes one new object."""
    index, entries = [], []
    created = random.Random(header["from"]).randint(header["from"], header["to"])
    for revision in range(header["from"], header["to"] + 1):
        key = b"/registry/bench/%d" % (revision + OBJECTS if revision == created else revision % OBJECTS)
        entries.append(_entry(key, revision))
        index.append(struct.pack("<qqqBII", revision, 0, int(moment.timestamp()), 0, len(entries[-1]), len(key)) + key)
    text = json.dumps(header | {"time": moment.strftime("%Y-%m-%dT%H:%M:%SZ")}).encode()
    body = _counted(text) + b"".join(_counted(gzip.compress(b"".join(part), 1)) for part in (index, entries))
    return b"kcluster-changes-1\n" + _counted(body) + hashlib.sha256(body).digest()


def _add_minutes(place, minutes):
    """Behind the only file of changes there, one file for each hour."""
    (first,) = (place / "kcluster-changes").iterdir()
    backup, lineage, _, revision, stamp, _ = first.name.split("_")
    content = first.read_bytes()
    header = json.JSONDecoder().raw_decode(content[content.index(b"{") :].decode(errors="replace"))[0]
    began = datetime.strptime(stamp, STAMP).replace(tzinfo=timezone.utc)

    def frame(minute):
        start = int(revision) + 1 + minute * WRITES_A_MINUTE
        return _frame(
            header | {"from": start, "to": start + WRITES_A_MINUTE - 1}, began + timedelta(minutes=minute + 1)
        )

    with ThreadPoolExecutor() as pool:
        for start in range(0, minutes, 60):
            end = min(start + 60, minutes)
            span = f"{int(revision) + 1 + start * WRITES_A_MINUTE}_{int(revision) + end * WRITES_A_MINUTE}"
            name = f"{backup}_{lineage}_{span}_{(began + timedelta(minutes=end)).strftime(STAMP)}_none.changes"
            first.with_name(name).write_bytes(b"".join(pool.map(frame, range(start, end))))


def _idle_cost(node, rounds):
    """The CPU seconds and the bytes of a run after an idle minute."""
    size = "cat /var/lib/kcluster/backups/kcluster-changes/* | wc -c"
    sh(node, f"systemctl stop kcluster-etcd-changes.timer; {SAVE}; {SAVE}")
    before, seconds = int(sh(node, size)), []
    for _ in range(rounds):
        time.sleep(60)
        timed = node.exec(["bash", "-c", f"TIMEFORMAT='%U %S'; time {SAVE} >/dev/null"]).check().err
        seconds.append(sum(map(float, timed.split()[-2:])))
    stored = (int(sh(node, size)) - before) / rounds
    return (
        f"changes: an idle minute takes {median(seconds):.3f} CPU s ({median(seconds) / 0.6:.2f} %), {stored:.0f} bytes"
    )


def _write_times(etcd, folder, saves):
    """Milliseconds of 100 writes a second, while the timer runs every other second or not at all."""
    body = json.dumps({"key": b64encode(b"/registry/bench/a").decode(), "value": b64encode(TEXTS[0]).decode()}).encode()
    save = [KCLUSTER, "--rootfs", folder, "etcd", "backup", "/", "--changes-only", "--endpoints", etcd.url]
    taken, runs = [], []
    for number in range(1000):
        if saves and number % 200 == 0:
            runs.append(subprocess.Popen(save, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL))
        began = time.monotonic()
        urllib.request.urlopen(f"{etcd.url}/v3/kv/put", body).read()
        taken.append((time.monotonic() - began) * 1000)
        time.sleep(0.01)
    assert [each.wait() for each in runs] == [0] * len(runs)
    return taken


def _cost_for_writes(rounds):
    etcd = Etcd(10)
    try:
        taken = {True: [], False: []}
        for _ in range(rounds):
            for saves, times in taken.items():
                times += _write_times(etcd, etcd.folder, saves)
    finally:
        etcd.end()
    shown = {
        saves: f"{median(times):.2f} ms (99 %: {quantiles(times, n=100)[-1]:.2f})" for saves, times in taken.items()
    }
    return f"changes: a write takes {shown[True]} with a save every 2 s, and {shown[False]} without"


def _restore_times(node, rounds):
    lines = []
    sh(node, "mkdir /root/day; kcluster etcd backup /root/day --keep-changes")
    with tempfile.TemporaryDirectory() as scratch:
        day, tenth = node.folder / "upper/root/day", Path(scratch, "tenth")
        shutil.copytree(day, tenth)
        for place, minutes in ((tenth, 144), (day, 1440)):
            _add_minutes(place, minutes)
            used = usage([KCLUSTER, "etcd", "decrypt", place, "--at=latest", f"--to={scratch}/{minutes}.tar"])
            stored = sum(each.stat().st_size for each in place.glob("*/*")) / 1e6
            taken = f"{used.seconds:.2f} s and {used.resident / 1e6:.0f} MB"
            lines.append(f"changes: {minutes} minutes are {stored:.0f} MB on disk; their snapshot takes {taken}")
    taken = {"alone": [], "with a day": []}
    for _ in range(rounds):
        for way, flags in (("with a day", ["--at=latest"]), ("alone", [])):
            began = time.monotonic()
            kcluster(node, "etcd", "restore", "/root/day", "--yes", *flags).check()
            taken[way].append(time.monotonic() - began)
    alone, with_day = median(taken["alone"]), median(taken["with a day"])
    return [
        *lines,
        f"changes: a restore takes {with_day:.1f} s with a day, {alone:.1f} s alone ({with_day / alone:.2f})",
    ]


def cost(rounds):
    lines = [_cost_for_writes(rounds)]
    with fresh_lab() as lab:
        site = Site(lab, (CONTROL,))
        site.apply("--skip-check")
        lines.append(_idle_cost(site.nodes[0], rounds))
        return "\n".join(lines + _restore_times(site.nodes[0], rounds))
