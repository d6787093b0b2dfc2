"""Builds what the chosen suites need, runs them with pytest and CTest, and sums up their results.

Suites run in lanes side by side, since nodes mostly wait while compilers fill the cores. A shard runs after
the core, so that it cannot take the core's time.
"""

import argparse
import math
import os
import signal
import sys
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import contextmanager, suppress
from pathlib import Path

import shards
import suites
from extent import OPTIONAL
from kclab import host, progress, quick
from kclab.jobs import Job, build_parts, build_preset
from kclab.parts import cache, groups, versions
from kclab.progress import say
from kclab.settings import REPOSITORY
from kclab.shell import LabError
from results import Results
from suites import FIRST, JUNIT, TIMED, Suite

LOGS = REPOSITORY / "build/test-results"
# What scripts/check-host said, in one line; empty if this machine can run nodes.
NO_NODES = os.environ.get("KCLUSTER_NO_NODES", "").removeprefix("error: ").replace("\n ", ";")
TEST_COUNT = r"(?:^|\[) *(\d+/\d+)(?:\]| Test)"  # of pytest and CTest, for the progress line only
# Niceness beside the suites whose servers elect leaders. At 19, a busy machine leaves a test so little
# CPU that a TLS handshake on loopback times out; builds have no time limits.
TEST_NICENESS, BUILD_NICENESS = 10, 19
# Nanoseconds by which a timer may fire late, in everything that the tests start. Dozens of Go programs
# then wake up together, which saves a node a sixth of its CPU time at init and a third when it is idle.
TIMER_SLACK = 4_000_000
Chosen = list[tuple[str, Suite]]


class Run:
    """Every program that it starts ends with it. What has not finished at the deadline counts as skipped."""

    def __init__(self, chosen: Chosen, logs: Path = LOGS, deadline: float = math.inf) -> None:
        self._chosen, self._logs, self._deadline = chosen, logs, deadline
        self._jobs: list[Job] = []
        self._stopped = False
        self._builds: dict[str, Future[None]] = {}
        self._parts: Job | None = None
        self._yields = any(suite.lane in TIMED for _, suite in chosen)

    def results(self) -> Results:
        lanes = dict.fromkeys(suite.lane for _, suite in self._chosen if suite.lane != FIRST)
        threading.Thread(target=self._stop_at_deadline, daemon=True).start()
        with ThreadPoolExecutor(1) as builder, ThreadPoolExecutor(len(lanes) or 1) as pool:
            try:
                results = self._run_lane(FIRST)
                if results.counts().failed:
                    return results
                with self._until_deadline():
                    self._prepare(builder)
                return sum(pool.map(self._run_lane, lanes), results)
            finally:
                self._stop()

    def _stop(self) -> None:
        self._stopped = True
        for job in self._jobs:
            job.interrupt()
        for job in self._jobs:
            job.stop()

    def _stop_at_deadline(self) -> None:
        while not (self._stopped or self._is_late()):
            time.sleep(0.5)
        self._stop()

    def _is_late(self) -> bool:
        return time.time() >= self._deadline

    @contextmanager
    def _until_deadline(self) -> Iterator[None]:
        """Work that the deadline has cut off has not failed."""
        try:
            yield
        except (LabError, KeyboardInterrupt):
            if not self._is_late():
                raise

    def _start(self, make: Callable[[], Job]) -> Job:
        if self._stopped or self._is_late():
            raise KeyboardInterrupt
        self._jobs.append(job := make())
        if self._stopped:  # meanwhile
            job.stop()
        return job

    def _prepare(self, builder: ThreadPoolExecutor) -> None:
        """Installs packages first, since two installations cannot run at once. Then the builds start."""
        builds = dict.fromkeys(build for _, suite in self._chosen for build in suite.builds)
        if not NO_NODES and any(name in suites.NEED_ROOT_FILE_SYSTEMS for name, _ in self._chosen):
            host.prepare()
        if "cross" in builds:
            setup = ["sh", "-c", "scripts/setup-cross && scripts/setup-qemu"]
            self._start(lambda: Job("cross libraries and qemu", setup, self._logs / "setup-cross.log")).check()
        if parts := list(dict.fromkeys(part for _, suite in self._chosen for part in suite.parts)):
            self._parts = self._start(lambda: build_parts(parts, self._logs))
        self._builds = {build: builder.submit(self._build, build) for build in builds}

    def _build(self, build: str) -> None:
        preset, _, target = build.partition(":")
        niceness = BUILD_NICENESS if self._yields else 0
        self._start(lambda: build_preset(preset, self._logs, niceness, target or "all")).check()

    def _await_parts(self, names: tuple[str, ...]) -> None:
        """Until those are built, whatever is still to be built after them."""
        wanted = groups.wanted(names)
        while self._parts and not all(part.is_built(cache.root()) for part in wanted):
            if not self._parts.running():
                return self._parts.check()
            time.sleep(0.5)

    def _run_lane(self, lane: str) -> Results:
        numbered = enumerate(self._chosen, 1)
        return sum((self._run(number, *each) for number, each in numbered if each[1].lane == lane), Results())

    def _run(self, number: int, name: str, suite: Suite) -> Results:
        repeated = sum(other == name for other, _ in self._chosen) > 1
        log = self._logs / (f"{name}-{number}.log" if repeated else f"{name}.log")
        junit = log.with_suffix(".xml")
        junit.unlink(missing_ok=True)
        began = time.monotonic()
        with self._until_deadline():
            if not self._is_late():
                results = self._build_and_test(name, suite, log, junit)
        if self._is_late():
            results = Results.of_stopped_run(name, junit, f"{OPTIONAL}no time was left to finish the suite {name}")
        if os.environ.get("CI"):
            results.fail_skipped(unless=OPTIONAL)
        say(f"{name}: {results.counts()} after {time.monotonic() - began:.0f} s")
        return results

    def _build_and_test(self, name: str, suite: Suite, log: Path, junit: Path) -> Results:
        try:
            for build in suite.builds:
                self._builds[build].result()
            self._await_parts(suite.parts)
        except LabError as error:
            say(f"{name}: cannot run: {str(error).splitlines()[0]} {error.remedy}")
            return Results.of_run(name, junit, 1, str(error))
        niceness = TEST_NICENESS if self._yields and suite.lane not in TIMED else 0
        argv = ["nice", "-n", str(niceness), *(word.replace(JUNIT, str(junit)) for word in suite.command)]
        variables = suite.variables | {"KCLUSTER_SHARD_DEADLINE": str(self._deadline)}
        with self._start(lambda: Job(name, argv, log, TEST_COUNT, variables)) as job:
            return Results.of_run(name, junit, job.wait(), job.tail())


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/test", description="Without arguments, runs the quick suites.")
    parser.add_argument("--core", action="store_true", help="run the suites without nodes and the core live tests")
    numbers = range(1, shards.COUNT + 1)
    parser.add_argument("--shard", type=int, choices=numbers, help="run this shard of the other tests")
    parser.add_argument("--full", action="store_true", help="run what CI runs: the core and this commit's shard")
    parser.add_argument("--all", action="store_true", help="run the core, all shards, and the tests that take hours")
    parser.add_argument("--list-shards", action="store_true", help="show what each shard has, and run nothing")
    parser.add_argument("--record", action="store_true", help="write the live classes' times to durations.json")
    about = f"{', '.join(suites.SUITES)}; or FILE, FILE::CLASS, FILE::CLASS::TEST, FILE_test.cpp::CASE"
    parser.add_argument("names", nargs="*", metavar="SUITE", help=about)
    return parser.parse_intermixed_args()


def chosen_names(options: argparse.Namespace) -> list[str]:
    if options.all:
        os.environ["KCLUSTER_TEST_ALL"] = "1"
        return [f"{name}-all" if f"{name}-all" in suites.SUITES else name for name in options.names or suites.ALL]
    names = list(options.names)
    if options.core or options.full:
        names += [*suites.WITHOUT_NODES, *shards.CORE]
    return names or ([] if options.shard else list(suites.QUICK))


def choose(names: list[str]) -> Chosen:
    chosen = suites.select_all(names)
    if NO_NODES:
        return [(name, suites.skipped(suite, NO_NODES) if name in suites.NEED_ROOT_FILE_SYSTEMS else suite)
                for name, suite in chosen]
    if "journey" in names and (path := quick.upgrade_path()) == versions.PREBUILT:
        say(f"the journey runs Kubernetes {path[0]} and {path[1]} from conda-forge, which need no compiling; "
            f"scripts/test --full builds {versions.CURRENT} (half an hour more)")
    return chosen


def run_chosen(options: argparse.Namespace) -> Results:
    deadline = time.time() + shards.CI_MINUTES * 60 if options.full and os.environ.get("CI") else math.inf
    results = Run(choose(chosen_names(options))).results()
    if not options.shard:
        return results
    if results.counts().failed:
        say(f"shard {options.shard} is left out, because tests have failed")
        return results
    _, names = shards.shards()[options.shard]
    say(f"shard {options.shard} of {shards.COUNT}: {', '.join(name.rpartition('.')[2] for name in names)}")
    return results + Run(choose(names), LOGS / "shard", deadline).results()


def list_shards() -> None:
    for number, (minutes, names) in shards.shards().items():
        print(f"shard {number}, about {minutes:.0f} min{', for this commit' * (number == shards.of_commit())}:")
        for name in sorted(names):
            print(f"  {name if name in suites.SUITES else shards.pytest_name(name)}")


def report(results: Results, shard: int | None) -> None:
    """Failures come last, as many CI systems keep only the end of a log."""
    results.write(LOGS / "junit.xml")
    for failure in results.failures():
        print(failure)
    for reason, count in results.skip_reasons().items():
        print(f"{count} skipped: {reason}")
    if shard:
        print(f"to repeat this shard: scripts/test --shard {shard}")
    print(f"logs and junit.xml: {LOGS.relative_to(REPOSITORY)}")
    print(results.counts())


def main() -> int:
    options = parse()
    if options.list_shards:
        list_shards()
        return 0
    if options.full and not options.shard:
        options.shard = shards.of_commit()
    with suppress(OSError):  # /proc may be read-only, and this only saves time
        Path("/proc/self/timerslack_ns").write_text(str(TIMER_SLACK))
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    progress.report_when_quiet()
    try:
        results = run_chosen(options)
    except LabError as error:
        print(f"error: {error}\n  try: {error.remedy}" if error.remedy else f"error: {error}", file=sys.stderr)
        return 3
    except KeyboardInterrupt:
        return 130
    if options.record:
        shards.record(results.seconds_by_class())
    report(results, options.shard)
    return 1 if results.counts().failed or not results.counts().passed else 0


if __name__ == "__main__":
    sys.exit(main())
