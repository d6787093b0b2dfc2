"""Progress lines on standard error. No command stays quiet for ten seconds: it says what runs, and how far it is."""

import os
import sys
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager

QUIET_LIMIT = 8.0  # seconds
TIMELINE = "KCLUSTER_TIMELINE"  # the variable that names a file for the start and the duration of each activity

_BEGAN = time.monotonic()
_last_line = _BEGAN
_running: dict[threading.Thread, Callable[[], str]] = {}


def say(words: str) -> None:
    """Prints one line, stamped with the seconds since the command began."""
    global _last_line
    _last_line = time.monotonic()
    print(f"[{_last_line - _BEGAN:6.1f}] {words}\n", end="", file=sys.stderr, flush=True)


def add_to_timeline(what: str, began: float) -> None:
    if file := os.environ.get(TIMELINE):
        with open(file, "a") as timeline:
            print(f"{began - _BEGAN:7.1f} {time.monotonic() - began:6.1f}  {what}", file=timeline)


@contextmanager
def activity(what: str, detail: Callable[[], str] | None = None) -> Iterator[None]:
    """Names what this thread is busy with. Its outermost activity is the one shown."""
    owner = threading.current_thread()
    if owner in _running:
        yield
        return
    began = time.monotonic()
    _running[owner] = lambda: f"{what}: {(detail and detail()) or f'{time.monotonic() - began:.0f} s'}"
    try:
        yield
    finally:
        del _running[owner]
        add_to_timeline(what, began)


def report_when_quiet(limit: float = QUIET_LIMIT) -> None:
    """From now on prints the activities whenever nothing was said for that many seconds."""

    def report() -> None:
        while True:
            time.sleep(limit / 8)
            if time.monotonic() - _last_line >= limit and (running := list(_running.values())):
                say("; ".join(describe() for describe in running))

    threading.Thread(target=report, daemon=True).start()
