"""Progress lines on standard error. No command stays quiet for ten seconds: it says what runs, and how far it is."""

import sys
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager

QUIET_LIMIT = 8.0  # seconds

_BEGAN = time.monotonic()
_last_line = _BEGAN
_running: dict[threading.Thread, Callable[[], str]] = {}


def say(words: str) -> None:
    """Prints one line, stamped with the seconds since the command began."""
    global _last_line
    _last_line = time.monotonic()
    print(f"[{_last_line - _BEGAN:6.1f}] {words}\n", end="", file=sys.stderr, flush=True)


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


def report_when_quiet(limit: float = QUIET_LIMIT) -> None:
    """From now on prints the activities whenever nothing was said for that many seconds."""

    def report() -> None:
        while True:
            time.sleep(limit / 8)
            if time.monotonic() - _last_line >= limit and (running := list(_running.values())):
                say("; ".join(describe() for describe in running))

    threading.Thread(target=report, daemon=True).start()
