"""Programs that run for minutes in the background. Their output goes to a log, and their progress to the user."""

import os
import re
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path

from kclab.progress import activity, say
from kclab.settings import PACKAGE, REPOSITORY
from kclab.shell import LabError

LAST_LINE = r"^(.{1,100})"
NINJA_STEPS = r"^(\[\d+/\d+\])"
OWN_LINES = r"^\[ *[\d.]+\] (.*)"  # those of kclab.progress
CLEANUP_SECONDS = 90


class Job:
    """Starts at once. `progress` finds in the log how far it is: the first group of the last match."""

    def __init__(
        self,
        name: str,
        argv: Sequence[str],
        log: Path,
        progress: str = LAST_LINE,
        variables: Mapping[str, str] | None = None,
    ) -> None:
        self.name, self.log, self._progress = name, log, re.compile(progress, re.MULTILINE)
        self._began = time.monotonic()
        self._first_interrupt = threading.Lock()
        log.parent.mkdir(parents=True, exist_ok=True)
        environment = {**os.environ, "PYTHONPATH": str(PACKAGE.parent), **(variables or {})}
        with log.open("wb") as output:
            # A process group, so that stop() reaches the compilers, too. A session would also have its own
            # share of the CPU, whatever its niceness.
            self._process = subprocess.Popen(
                argv,
                cwd=REPOSITORY,
                env=environment,
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=subprocess.STDOUT,
                preexec_fn=os.setpgrp,
            )
        threading.Thread(target=self._show_while_running, daemon=True).start()

    def __enter__(self) -> "Job":
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()

    @property
    def seconds(self) -> float:
        return time.monotonic() - self._began

    @property
    def quiet_seconds(self) -> float:
        """Since it last printed something."""
        return time.time() - self.log.stat().st_mtime

    def tail(self, size: int = 4000) -> str:
        with self.log.open("rb") as log:
            log.seek(max(0, self.log.stat().st_size - size))
            return log.read().decode(errors="replace")

    def running(self) -> bool:
        return self._process.poll() is None

    def wait(self) -> int:
        """Its exit code."""
        return self._process.wait()

    def check(self) -> None:
        """Waits for its end; a failure is an error with the end of the log."""
        if self.wait() != 0:
            raise LabError(f"{self.name} failed:\n{self.tail()}", f"see {self.log}")
        say(f"{self.name}: done")

    def interrupt(self) -> None:
        """As Ctrl-C would, so that it can clean up; only once, since a second one would end the cleanup."""
        if self._first_interrupt.acquire(blocking=False):
            self._signal(signal.SIGINT)

    def stop(self) -> None:
        self.interrupt()
        try:
            self._process.wait(CLEANUP_SECONDS)
        except subprocess.TimeoutExpired:
            self._signal(signal.SIGKILL)
            self.wait()

    def _signal(self, number: int) -> None:
        if self.running():
            with suppress(ProcessLookupError):
                os.killpg(self._process.pid, number)

    def _show_while_running(self) -> None:
        with activity(self.name, self._how_far):
            self.wait()

    def _how_far(self) -> str:
        found = self._progress.findall(self.tail())
        return str(found[-1]) if found else ""


def build_preset(preset: str, logs: Path, niceness: int = 0, target: str = "all") -> Job:
    script = f"cmake --preset {preset} && cmake --build --preset {preset} --target {target}"
    argv = ["nice", "-n", str(niceness), "sh", "-c", script]
    return Job(f"{preset} build ({target})", argv, logs / f"build-{preset}-{target}.log", NINJA_STEPS)


def build_parts(groups: Sequence[str], logs: Path) -> Job:
    argv = [sys.executable, "-m", "kclab.parts", *groups]
    return Job(f"components ({', '.join(groups)})", argv, logs / f"components-{groups[0]}.log", OWN_LINES)
