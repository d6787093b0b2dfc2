"""Runs jobs side by side, in the given order as far as their builds and the two cores allow.

Nodes mostly wait while compilers fill the cores. Each build and each group of components is a job of its own, so no
test compiles anything, and a test's duration is its own.
"""

import os
import re
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from pathlib import Path

from extent import OPTIONAL
from kclab.jobs import Job, build_parts, build_preset
from kclab.parts import cache, groups
from kclab.progress import TIMELINE, say
from live_classes import ALONE, LARGE
from results import Results
from suites import FIRST, JUNIT, NODES, TIMED, Suite

LABS = 3  # that run side by side; they keep two cores busy
HANG_SECONDS = 50 * 60  # without output; pytest and CTest stop a single test before that
TEST_COUNT = r"(?:^|\[) *(\d+/\d+)(?:\]| Test)"  # of pytest and CTest, for the progress line only
# Niceness beside the suites whose servers elect leaders. At 19, a busy machine leaves a test so little
# CPU that a TLS handshake on loopback times out; builds have no time limits.
TEST_NICENESS, BUILD_NICENESS = 10, 19
BUILD, PARTS = "build", "parts"  # the lanes of what the tests need first


@dataclass(frozen=True)
class Need:
    lane: str
    name: str  # a preset with its target, or a group of components


def needs(suite: Suite) -> list[Need]:
    return [*(Need(BUILD, each) for each in suite.builds), *(Need(PARTS, each) for each in suite.parts)]


def has_room(name: str, labs: list[str]) -> bool:
    """Whether that job's nodes can run beside those of the others. Two parts of a class would share a lab's name."""
    together = [re.sub(r"^\S+\.py::|::.*", "", each) for each in (name, *labs)]
    if together.count(together[0]) > 1:
        return False
    if labs and any(each in ALONE for each in together):
        return False
    return len(together) <= LABS and sum(each in LARGE for each in together) <= 1


class Scheduler:
    """Every program that it starts ends with it. A job that has started runs to its end."""

    def __init__(
        self,
        jobs: Mapping[str, Suite],
        logs: Path,
        may_start: Callable[[str], bool] = lambda name: True,
        on_end: Callable[[str, Results, float], None] = lambda name, results, seconds: None,
    ) -> None:
        """A job is left out once `may_start` says no."""
        self._suites, self._logs, self._may_start, self._on_end = jobs, logs, may_start, on_end
        self._waiting = list(jobs)
        self._running: dict[str | Need, Job] = {}
        self._errors: dict[Need, str] = {}  # of the needs that have ended; empty if one succeeded
        self._yields = any(suite.lane in TIMED for suite in jobs.values())
        self.results: dict[str, Results] = {}

    def run(self) -> None:
        try:
            while self._waiting or self._running.keys() & self._suites.keys():
                self._waiting = list(filter(self._may_start, self._waiting))
                self._start_needs()
                self._start_tests()
                self._wait_for_a_job()
                self._collect()
        finally:
            for job in self._running.values():
                job.interrupt()
            for job in self._running.values():
                job.stop()

    def _wait_for_a_job(self) -> None:
        """Until one ends, or for five seconds. Going through a hundred waiting jobs more often takes CPU from labs."""
        deadline = time.monotonic() + 5
        while self._running and all(job.running() for job in self._running.values()) and time.monotonic() < deadline:
            time.sleep(0.1)

    def _in_lane(self, lane: str) -> list[str]:
        return [name for name in self._running if isinstance(name, str) and self._suites[name].lane == lane]

    def _start_needs(self) -> None:
        for need in dict.fromkeys(need for name in self._waiting for need in needs(self._suites[name])):
            busy = any(isinstance(other, Need) and other.lane == need.lane for other in self._running)
            if need in self._errors or need in self._running:
                continue
            if need.lane == PARTS and all(part.is_built(cache.root()) for part in groups.wanted([need.name])):
                self._errors[need] = ""
            elif not busy:
                self._running[need] = self._compile(need)

    def _compile(self, need: Need) -> Job:
        if need.lane == PARTS:
            return build_parts([need.name], self._logs)
        preset, _, target = need.name.partition(":")
        return build_preset(preset, self._logs, BUILD_NICENESS if self._yields else 0, target or "all")

    def _start_tests(self) -> None:
        first_is_open = any(self._suites[name].lane == FIRST for name in self._waiting) or self._in_lane(FIRST)
        labs_are_reserved = False
        for name in list(self._waiting):
            suite = self._suites[name]
            if (first_is_open and suite.lane != FIRST) or not all(need in self._errors for need in needs(suite)):
                continue
            if error := next(filter(None, map(self._errors.get, needs(suite))), ""):
                self._waiting.remove(name)
                self._end(name, 1, error, 0)
            elif suite.lane != NODES:
                if not self._in_lane(suite.lane):
                    self._start(name)
            elif not labs_are_reserved and has_room(name, self._in_lane(NODES)):
                self._start(name)
            else:  # otherwise later jobs would keep it waiting to the end
                labs_are_reserved |= name in ALONE

    def _file(self, name: str, suffix: str) -> Path:
        return self._logs / (re.sub(r"[^\w-]+", "_", name)[-100:] + suffix)

    def _start(self, name: str) -> None:
        suite, junit = self._suites[name], self._file(name, ".xml")
        self._waiting.remove(name)
        junit.unlink(missing_ok=True)
        niceness = TEST_NICENESS if self._yields and suite.lane not in TIMED else 0
        argv = ["nice", "-n", str(niceness), *(word.replace(JUNIT, str(junit)) for word in suite.command)]
        variables = dict(suite.variables)
        if suite.lane == NODES:
            timeline = self._file(name, ".timeline")
            timeline.unlink(missing_ok=True)
            variables[TIMELINE] = str(timeline)
        self._running[name] = Job(name, argv, self._file(name, ".log"), TEST_COUNT, variables)

    def _collect(self) -> None:
        for key, job in list(self._running.items()):
            hangs = job.running() and job.quiet_seconds > HANG_SECONDS
            if hangs:
                job.stop()
            if job.running():
                continue
            del self._running[key]
            code = job.wait() or int(hangs)
            output = job.tail() + (f"\nit hung: no output for {HANG_SECONDS} s" if hangs else "")
            if isinstance(key, str):
                self._end(key, code, output, job.seconds)
                continue
            self._errors[key] = f"{job.name} failed; see {job.log}\n{output}" if code else ""
            say(f"{job.name}: {f'failed; see {job.log}' if code else 'done'}")

    def _end(self, name: str, code: int, output: str, seconds: float) -> None:
        junit = self._file(name, ".xml")
        if not seconds:  # it has not run, so that file would be an earlier run's
            junit.unlink(missing_ok=True)
        results = self.results[name] = Results.of_run(name, junit, code, output)
        if os.environ.get("CI"):
            results.fail_skipped(unless=OPTIONAL)
        say(f"{name}: {results.counts()} after {seconds:.0f} s")
        self._on_end(name, results, seconds)
        if self._suites[name].lane == FIRST and results.counts().failed:
            self._waiting = [other for other in self._waiting if self._suites[other].lane == FIRST]
