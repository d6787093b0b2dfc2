"""The command line of scripts/test: chooses the jobs, has them run, and sums up their results."""

import argparse
import math
import os
import signal
import sys
import time
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

import build_cache
import last_passed
import suites
from extent import OPTIONAL
from kclab import host, progress
from kclab.jobs import Job
from kclab.parts import chosen
from kclab.progress import say
from kclab.settings import REPOSITORY
from kclab.shell import LabError
from live_classes import ALONE, LARGE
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
    about = "run the jobs that have not passed at this commit, oldest pass first, or the named ones; record each pass"
    mode.add_argument("--all", action="store_true", help=about)
    about = "list the jobs that have not passed at that commit or a later one (default HEAD), and run nothing"
    mode.add_argument("--pending", nargs="?", const="HEAD", metavar="COMMIT", help=about)
    parser.add_argument("--minutes", type=float, help="with --all: start no job that would end later")
    about = "the version for the live tests (default: the newest if it is in the cache; with --all, always)"
    parser.add_argument("--kubernetes", choices=(chosen.NEWEST, chosen.PREBUILT), help=about)
    about = f"live, {', '.join(suites.SUITES)}; a live class; or FILE, FILE::CLASS, FILE::CLASS::TEST, FILE.cpp::CASE"
    parser.add_argument("names", nargs="*", metavar="JOB", help=about)
    options = parser.parse_intermixed_args()
    if options.minutes is not None and not (options.all and options.minutes > 0):
        parser.error("--minutes needs --all and a positive number")
    if options.all and options.kubernetes == chosen.PREBUILT:
        parser.error("--all records results for the newest Kubernetes; to try the prebuilt one, name the jobs instead")
    return options


def seconds_of(names: Iterable[str]) -> dict[str, int]:
    record = last_passed.read()
    return {name: record.get(name, last_passed.NEVER).seconds for name in names}


def oldest_first(ages: dict[str, float]) -> list[str]:
    """Those that are not up to date. Among equals the awkward ones lead, so that none is left to run alone."""
    seconds = seconds_of(ages)
    stale = (name for name in ages if ages[name])
    return sorted(stale, key=lambda name: (-ages[name], name not in ALONE, name not in LARGE, -seconds[name]))


def list_pending(revision: str) -> None:
    ages = last_passed.ages(suites.everything(), revision)
    names = oldest_first(ages)
    for name, seconds in seconds_of(names).items():
        since = "has never passed" if math.isinf(ages[name]) else f"passed {ages[name]:.0f} commit(s) earlier"
        print(f"{name:<28}{seconds:>5} s   {since}")
    print(f"{len(names)} of {len(ages)} jobs have not passed at {last_passed.code_commit(revision) or revision}")


def choose(options: argparse.Namespace) -> tuple[dict[str, Suite], list[str]]:
    """The jobs to run, and those of the gate that are left out because their caches are cold."""
    names, cold = list(options.names), []
    if options.gate:
        cold = [name for name, preset in suites.GATE_IF_WARM.items() if not build_cache.is_warm(preset)]
        names += [*suites.GATE, *(name for name in suites.GATE_IF_WARM if name not in cold)]
    elif not names:
        names = oldest_first(last_passed.ages(suites.everything())) if options.all else list(suites.QUICK)
    kubernetes = chosen.NEWEST if options.all else options.kubernetes or chosen.NAME
    jobs = {name: suite for word in names for name, suite in suites.select(word, kubernetes).items()}
    if NO_NODES:
        jobs |= {name: suites.skipped(suite, NO_NODES) for name, suite in jobs.items() if suite.needs_root}
    for used in sorted({suite.variables.get(chosen.VARIABLE, "") for suite in jobs.values()} - {""}):
        say(f"nodes run the {used} Kubernetes, {' and '.join(chosen.VERSIONS[used])}")
    return jobs, cold


def install_packages(jobs: dict[str, Suite]) -> None:
    """Before the builds start, since two installations cannot run at once."""
    if any(suite.needs_root for suite in jobs.values()):
        host.prepare()
    if any(build.startswith("cross") for suite in jobs.values() for build in suite.builds):
        setup = ["sh", "-c", "scripts/setup-cross && scripts/setup-qemu"]
        with Job("cross libraries and qemu", setup, LOGS / "setup-cross.log") as job:
            job.check()


def recording_scheduler(jobs: dict[str, Suite], minutes: float | None) -> Scheduler:
    commit, seconds, recorded = last_passed.tested_commit(), seconds_of(jobs), suites.everything()
    deadline = time.monotonic() + 60 * (minutes or math.inf)
    if not commit:
        say("warning: no result will be recorded, because the files are not those of a commit")

    def record(name: str, results: Results, took: float) -> None:
        if name in recorded and results.is_pass(OPTIONAL) and commit and last_passed.tested_commit() == commit:
            last_passed.note(name, last_passed.Pass(round(took), commit))

    say(f"{len(jobs)} jobs, which last took {sum(seconds.values()) / 60:.0f} min in all; several run at once")
    return Scheduler(jobs, LOGS, lambda name: time.monotonic() + seconds[name] <= deadline, record)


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
    jobs, cold = choose(options)
    if options.gate or options.all:
        seed = os.environ.setdefault("KCLUSTER_SEED", str(int(last_passed.code_commit()[:7] or "1", 16)))
        say(f"faults are drawn with KCLUSTER_SEED={seed}")
    install_packages(jobs)
    scheduler = recording_scheduler(jobs, options.minutes) if options.all else Scheduler(jobs, LOGS)
    scheduler.run()
    notes = [f"not run, because the cache of its build is cold: {name}" for name in cold]
    if left := [name for name in jobs if name not in scheduler.results]:
        notes.append(f"not started: {', '.join(left) if len(left) < 20 else f'{len(left)} jobs'}")
    if options.gate or options.all:
        ages = last_passed.ages(suites.everything())
        passed = {name for name, each in scheduler.results.items() if options.gate and each.is_pass(OPTIONAL)}
        count = len(set(oldest_first(ages)) - passed)
        notes.append(f"{count} of {len(ages)} jobs have not passed at this commit; see scripts/test --pending")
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
        if options.pending:
            list_pending(options.pending)
            return 0
        return run(options)
    except LabError as error:
        print(f"error: {error}\n  try: {error.remedy}" if error.remedy else f"error: {error}", file=sys.stderr)
        return 3
    except KeyboardInterrupt:
        return 130


if __name__ == "__main__":
    sys.exit(main())
