"""Runs test classes beside each other, each in a process of its own.

A live test mostly waits: for kubelets, elections, images. Every class has a lab of its own name, so
several can share two cores.
"""

from __future__ import annotations

import json
import os
import re
import signal
import subprocess
import sys
import time
import unittest
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

TESTS = Path(__file__).resolve().parent
LANES = 4  # a lab keeps about half a core busy
# Seconds that each class took; `scripts/test --record live` rewrites it.
DURATIONS = TESTS / "live" / "durations.json"
LIMIT = 2700  # seconds; a class that takes longer is ended, so that the run ends and says where it hung
FAILURES: list[str] = []  # of every suite, to be repeated at the end: that is all that many CI logs keep
SKIPPED: list[str] = []  # the reason of each test that was
BAD = ("failures", "errors", "unexpected successes")  # of what unittest counts in its last line


def _cases(suite: unittest.TestSuite) -> Iterator[unittest.TestCase]:
    for each in suite:
        if isinstance(each, unittest.TestSuite):
            yield from _cases(each)
        else:
            yield each


def class_names(suite: unittest.TestSuite) -> list[str]:
    """"live.join_test.Join", new ones and then the longest first: no lane is left alone with a long one."""
    names = dict.fromkeys(f"{type(case).__module__}.{type(case).__qualname__}" for case in _cases(suite))
    took = json.loads(DURATIONS.read_text())
    return sorted(names, key=lambda name: -took.get(name, LIMIT))


def counts(output: str, code: int) -> tuple[int, int]:
    """What unittest counted, the skipped not at all; a process that died counts as one failure."""
    ran = re.search(r"^Ran (\d+) tests?", output, re.MULTILINE)
    ending = re.search(r"^(?:FAILED|OK) \((.*)\)$", output, re.MULTILINE)
    told = re.findall(r"([a-z ]+)=(\d+)", ending[1] if ending else "")
    kinds = {kind.strip(): int(count) for kind, count in told}
    bad = sum(kinds.get(kind, 0) for kind in BAD)
    if not ran or bool(code) != bool(bad):
        return 0, max(bad, 1)
    return max(int(ran[1]) - bad - kinds.get("skipped", 0), 0), bad


class Outcome(NamedTuple):
    passed: int
    failed: int
    seconds: int


def _one(name: str, log: Path, limit: float, variables: dict[str, str]) -> Outcome:
    """Its output goes to the log as it comes, and to standard output as soon as it has failed."""
    environment = {**os.environ, "PYTHONPATH": f"{TESTS.parent / 'scripts'}:{TESTS}", **variables}
    argv = [sys.executable, "-u", "-X", "faulthandler", "-m", "unittest", "-v", name]
    began = time.monotonic()
    with log.open("w") as output, subprocess.Popen(argv, cwd=TESTS.parent, env=environment, stdin=subprocess.DEVNULL,
                                                   stdout=output, stderr=subprocess.STDOUT) as process:
        try:
            process.wait(limit)
        except subprocess.TimeoutExpired:
            print(f"\nno end after {limit:g} s; `scripts/lab status` lists its nodes", file=output, flush=True)
            process.send_signal(signal.SIGABRT)  # faulthandler prints where it was
    printed = log.read_text(errors="replace")
    done = Outcome(*counts(printed, process.returncode), round(time.monotonic() - began))
    SKIPPED.extend(re.findall(r"(?m)\bskipped ['\"](.*)['\"]$", printed))
    line = f"-- {name}: {done.passed} passed, {done.failed} failed in {done.seconds} s"
    if done.failed:
        FAILURES.append(f"{line}\n{printed[-2500:]}")
    print(f"{line}\n{printed}" if done.failed else line, flush=True)
    return done


def run_classes(names: Sequence[str], logs: Path, limit: float = LIMIT, **variables: str) -> dict[str, Outcome]:
    """A line is printed as each ends; what it printed is in LOGS/NAME.log."""
    logs.mkdir(parents=True, exist_ok=True)
    with ThreadPoolExecutor(LANES) as pool:
        return dict(zip(names, pool.map(lambda name: _one(name, logs / f"{name}.log", limit, variables), names)))


def record(outcomes: dict[str, Outcome]) -> None:
    took = {name: outcome.seconds for name, outcome in sorted(outcomes.items())}
    DURATIONS.write_text(json.dumps(took, indent=2) + "\n")
