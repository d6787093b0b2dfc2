"""Running other programs, and saying what is going on."""

import os
import signal
import subprocess
import threading
import time
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from subprocess import PIPE
from typing import BinaryIO

from kclab.progress import activity
from kclab.progress import say as say

Source = bytes | Path | None
RELIEF = 2  # how many times longer a wait rests than it asks
# Limits are those of an idle machine. They end what would never end; a busy machine must not fail anybody.
PATIENCE = 5
LEAST = 600  # s that any program may take


class LabError(Exception):
    """A failure for the user's eyes: what went wrong, and one thing to try."""

    def __init__(self, what: str, remedy: str = "") -> None:
        super().__init__(what)
        self.remedy = remedy


class Unreadable(LabError):
    """The cluster could not be asked. That is no answer, so `wait` asks again."""


@dataclass(frozen=True)
class Result:
    """What a finished program said. `out` and `err` are text; see `raw` for bytes."""

    argv: tuple[str, ...]
    code: int
    raw: bytes = b""
    err: str = ""

    @property
    def out(self) -> str:
        return self.raw.decode(errors="replace")

    @property
    def ok(self) -> bool:
        return self.code == 0

    def check(self) -> "Result":
        """This result, if the program succeeded; else its last words as an error."""
        if self.ok:
            return self
        words = (self.err.strip() or self.out.strip())[-2000:]
        raise LabError(f"{' '.join(self.argv)}: exit {self.code}: {words}")


def run(
    argv: Sequence[str],
    stdin: Source = None,
    timeout: float | None = None,
    shown: Sequence[str] | None = None,
) -> Result:
    """Runs a program to its end. `stdin` may be bytes or a file; `shown` names it in errors.

    One that hangs is ended after `timeout` seconds, but not before LEAST.
    """
    label = tuple(shown or argv)
    timeout = max(timeout, LEAST) if timeout else None
    if isinstance(stdin, Path):
        with stdin.open("rb") as file:
            return _run(argv, label, timeout, file=file)
    return _run(argv, label, timeout, data=stdin or b"")


def _resume_if_orphaned(pid: int, ended: threading.Event) -> None:
    """nsenter stops when its child does. A node that shuts down stops and then kills all its processes, and cannot end
    until nsenter has reaped that child."""
    while not ended.wait(1):
        with suppress(OSError):  # it has ended
            if Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0] != "T":
                continue
            children = subprocess.run(["ps", "-o", "state=", "--ppid", str(pid)], capture_output=True, check=False)
            if set(children.stdout.split()) == {b"Z"}:
                os.kill(pid, signal.SIGCONT)


def _run(
    argv: Sequence[str],
    label: tuple[str, ...],
    timeout: float | None,
    file: BinaryIO | None = None,
    data: bytes | None = None,
) -> Result:
    try:
        with (
            activity(" ".join(label[:3])),  # later words may hold a token
            subprocess.Popen(list(argv), stdin=file or PIPE, stdout=PIPE, stderr=PIPE) as program,
        ):
            ended = threading.Event()
            threading.Thread(target=_resume_if_orphaned, args=(program.pid, ended), daemon=True).start()
            try:
                out, err = program.communicate(data, timeout)
            except BaseException:
                program.kill()
                raise
            finally:
                ended.set()
    except subprocess.TimeoutExpired as late:
        raise LabError(f"{' '.join(label)}: no end after {timeout} s") from late
    except FileNotFoundError as missing:
        raise LabError(f"{argv[0]} is not installed", "scripts/lab up installs it") from missing
    return Result(label, program.returncode, out, err.decode(errors="replace"))


def wait(what: str, limit: float, ready: Callable[[], bool], pause: float = 0.05) -> None:
    """Asks until `ready` says yes; an error naming `what` once PATIENCE times `limit` seconds have passed.

    Between two questions it waits `pause` seconds at least, and twice as long as the answer took:
    many a question is a kubectl, and what is waited for wants the processor, too.
    """
    limit *= PATIENCE
    end = time.monotonic() + limit
    with activity(f"waiting for {what}"):
        while True:
            asked, why = time.monotonic(), ""
            try:
                if ready():
                    return
            except Unreadable as error:
                why = f": {error}"
            now = time.monotonic()
            if now > end:
                raise LabError(f"{what}: not after {limit:g} s{why}")
            time.sleep(max(pause, RELIEF * (now - asked)))
