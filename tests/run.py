"""The command line of scripts/test: chooses the jobs, has them run, and sums up their results."""

import argparse
import math
import os
import signal
import subprocess
import sys
import time
from contextlib import suppress
from pathlib import Path

import durations
import suites
from extent import OPTIONAL
from kclab import host, progress
from kclab.jobs import Job
from kclab.parts import chosen
from kclab.progress import say
from kclab.settings import REPOSITORY
from kclab.shell import LabError
from results import Results
from scheduler import Scheduler
from suites import Suite

LOGS = REPOSITORY / "build/test-results"
# What scripts/check-host said, in one line; empty if this machine can run nodes.
NO_NODES = os.environ.get("KCLUSTER_NO_NODES", "").removeprefix("error: ").replace("\n ", ";")
# Nanoseconds by which a timer may fire late, in everything that the tests start. Dozens of Go programs
# then wake up together, which saves a node a sixth of its CPU time at init and a third when it is idle.
TIMER_SLACK = 4_000_000


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/test", description="Without arguments, runs the quick tests.")
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument("--gate", action="store_true", help="run what CI runs")
    mode.add_argument("--all", action="store_true", help="run every job, on the newest Kubernetes; takes many hours")
    parser.add_argument("--minutes", type=float, help="start no job that would end later, by its last duration here")
    about = "the version for the live tests (default: the newest if it is in the cache; with --all, always)"
    parser.add_argument("--kubernetes", choices=(chosen.NEWEST, chosen.PREBUILT), help=about)
    about = f"live, {', '.join(suites.SUITES)}; a live CLASS, or CLASS::WORD,... for its tests with one of the words"
    about += "; FILE, FILE::CLASS, FILE::CLASS::TEST or FILE.cpp::CASE"
    parser.add_argument("names", nargs="*", metavar="JOB", help=about)
    options = parser.parse_intermixed_args()
    if options.minutes is not None and options.minutes <= 0:
        parser.error("--minutes needs a positive number")
    if options.all and (options.names or options.kubernetes == chosen.PREBUILT):
        parser.error("--all runs every job on the newest Kubernetes; for anything else, name the jobs without it")
    return options


def choose(options: argparse.Namespace) -> dict[str, Suite]:
    names = list(options.names)
    if options.gate:
        names += suites.GATE
    elif not names:
        names = durations.longest_first(suites.everything()) if options.all else list(suites.QUICK)
    kubernetes = chosen.NEWEST if options.all else options.kubernetes or chosen.NAME
    jobs = {name: suite for word in names for name, suite in suites.select(word, kubernetes).items()}
    if NO_NODES:
        jobs |= {name: suites.skipped(suite, NO_NODES) for name, suite in jobs.items() if suite.needs_root}
    for used in sorted({suite.variables.get(chosen.VARIABLE, "") for suite in jobs.values()} - {""}):
        say(f"nodes run the {used} Kubernetes, {' and '.join(chosen.VERSIONS[used])}")
    return jobs


def install_packages(jobs: dict[str, Suite]) -> None:
    """Before the builds start, since two installations cannot run at once."""
    if any(suite.needs_root for suite in jobs.values()):
        host.prepare()
    if any(build.startswith("cross") for suite in jobs.values() for build in suite.builds):
        setup = ["sh", "-c", "scripts/setup-cross && scripts/setup-qemu"]
        with Job("cross libraries and qemu", setup, LOGS / "setup-cross.log") as job:
            job.check()


def timed_scheduler(jobs: dict[str, Suite], minutes: float | None) -> Scheduler:
    seconds = durations.seconds_of(jobs)
    deadline = time.monotonic() + 60 * (minutes or math.inf)

    def note_duration(name: str, results: Results, took: float) -> None:
        if results.is_pass(OPTIONAL):
            with suppress(OSError):  # the cache belongs to root
                durations.note(name, took)

    return Scheduler(jobs, LOGS, lambda name: time.monotonic() + seconds[name] <= deadline, note_duration)


def seed_of_commit() -> str:
    """1 in a source archive."""
    commit = subprocess.run(["git", "rev-parse", "HEAD"], cwd=REPOSITORY, capture_output=True, text=True)
    return str(int(commit.stdout[:7], 16)) if commit.returncode == 0 else "1"


def report(results: Results, notes: list[str]) -> None:
    """Failures come last, as many CI systems keep only the end of a log."""
    results.write(LOGS / "junit.xml")
    for failure in results.failures():
        print(failure)
    for reason, count in results.skip_reasons().items():
        print(f"{count} skipped: {reason}")
    print(f"logs and junit.xml: {LOGS.relative_to(REPOSITORY)}")
    print(*notes, results.counts(), sep="\n")


def run(options: argparse.Namespace) -> int:
    jobs = choose(options)
    if options.gate or options.all:
        seed = os.environ.setdefault("KCLUSTER_SEED", seed_of_commit())
        say(f"faults are drawn with KCLUSTER_SEED={seed}")
    install_packages(jobs)
    scheduler = timed_scheduler(jobs, options.minutes)
    scheduler.run()
    notes = []
    if left := [name for name in jobs if name not in scheduler.results]:
        notes.append(f"not started: {', '.join(left) if len(left) < 20 else f'{len(left)} jobs'}")
    results = sum(scheduler.results.values(), Results())
    report(results, notes)
    return 1 if results.counts().failed or (jobs and not results.counts().passed) else 0


def main() -> int:
    options = parse()
    with suppress(OSError):  # /proc may be read-only, and this only saves time
        Path("/proc/self/timerslack_ns").write_text(str(TIMER_SLACK))
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    progress.report_when_quiet()
    try:
        return run(options)
    except LabError as error:
        print(f"error: {error}\n  try: {error.remedy}" if error.remedy else f"error: {error}", file=sys.stderr)
        return 3
    except KeyboardInterrupt:
        return 130


if __name__ == "__main__":
    sys.exit(main())
