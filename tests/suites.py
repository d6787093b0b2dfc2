"""The test suites: how each is run, and what it needs first. docs/testing.md says what they check."""

import os
import sys
from collections.abc import Iterable
from dataclasses import dataclass, field, replace
from pathlib import Path

import shards
from kclab import quick
from kclab.parts import cache, versions
from kclab.settings import REPOSITORY
from kclab.shell import LabError

JUNIT = "@junit@"  # stands for the suite's result file
CORES = len(os.sched_getaffinity(0))
# Suites of one lane run one after another, and lanes side by side. The others start only if this one passes.
FIRST = "first"
# Lanes whose servers elect leaders: a starved member loses its own, so everything else yields to them.
TIMED = ("live", "etcd")


@dataclass(frozen=True)
class Suite:
    lane: str
    command: tuple[str, ...]
    builds: tuple[str, ...] = ()  # CMake presets; "dev:unit_base" is one target of one
    parts: tuple[str, ...] = ()  # groups of the lab's components
    variables: dict[str, str] = field(default_factory=dict)


def pytest(*words: str) -> tuple[str, ...]:
    return (sys.executable, "-m", "pytest", "--verbose", "--tb=short", f"--junitxml={JUNIT}", *words)


def ctest(preset: str, label: str, jobs: int = CORES) -> tuple[str, ...]:
    report = ("--output-on-failure", "--output-junit", JUNIT)
    return ("ctest", "--test-dir", f"build/{preset}", "--label-regex", label, "--parallel", str(jobs), *report)


def _side_by_side(workers: int) -> tuple[str, ...]:
    """Whole classes go to a worker, since the tests of a live class share a cluster."""
    return (f"--numprocesses={workers}", "--dist=loadscope")


def _etcd_programs() -> dict[str, str]:
    """etcdctl and etcdutl lie beside KCLUSTER_ETCD."""
    found = {"KCLUSTER_ETCD": versions.ETCD}
    found |= {"KCLUSTER_ETCD_" + "_".join(version.split(".")[:2]): version for version in versions.OTHER_ETCDS}
    return {name: str(cache.root() / f"bin/etcd-{version}/etcd") for name, version in found.items()}


def _journey() -> Suite:
    old, new = quick.upgrade_path()
    name = "OnPrebuilt" if new in versions.PREBUILT else "OnNewest"
    parts = tuple(quick.node_parts(quick.runtime(old), old, new))
    return Suite("live", pytest(f"tests/live/journey_test.py::{name}"), RELEASE, parts)


RELEASE, DEV, CROSS = ("release",), ("dev",), ("cross",)
_STATIC = "tests/static/source_test.py"
_LAB_TESTS = ("scripts/kclab", *sorted(f"tests/{path.name}" for path in (REPOSITORY / "tests").glob("test_*.py")))
_EMULATED = {"KCLUSTER_UNDER_TEST": str(REPOSITORY / "build/cross/emulated/kcluster")}
# qemu-user passes no nftables messages on, and its posix_spawn() reports no failure.
_BEYOND_QEMU = "the kernel takes (the rules of both|a tunnel)|nft shows the rule|a missing program is exit status 127"
_LIVE_PARTS = ("core", "etcds", "upgrade")
_SIMULATOR = ("release", "release:simulated_fleet")
_LONG = {"KCLUSTER_TEST_ALL": "1"}


def live(targets: Iterable[str]) -> Suite:
    return Suite("live", pytest(*targets, *_side_by_side(shards.WORKERS)), RELEASE, _LIVE_PARTS)


SUITES = {
    "architecture": Suite(FIRST, pytest(f"{_STATIC}::Architecture")),
    "lab": Suite(FIRST, pytest(*_LAB_TESTS)),
    "lint": Suite(FIRST, pytest(f"{_STATIC}::Lint")),
    "journey": _journey(),
    "live": live(["tests/live"]),
    "cli": Suite("release", pytest("tests/cli"), RELEASE),
    "fleet": Suite("release", pytest("tests/fleet"), _SIMULATOR),
    "packages": Suite("release", pytest("tests/packages"), RELEASE),
    "compare": Suite("release", pytest("tests/compare"), RELEASE, ("compare",)),
    "unit": Suite("unit", ctest("dev", "unit"), DEV),
    "faults": Suite("unit", ctest("dev", "faults"), DEV),
    "tidy": Suite("unit", pytest("--capture=no", f"{_STATIC}::Tidy"), DEV),
    "etcd": Suite("etcd", ctest("dev", "etcd", jobs=3), DEV, ("core", "etcds"), _etcd_programs()),
    "standalone": Suite("unit", pytest("--capture=no", "--timeout=0", f"{_STATIC}::Standalone"), DEV),
    "arm64-unit": Suite("unit", (*ctest("cross", "unit"), "--exclude-regex", _BEYOND_QEMU), CROSS),
    "arm64-cli": Suite("release", pytest("tests/cli", *_side_by_side(CORES)), CROSS, (), _EMULATED),
    "packages-all": Suite("release", pytest("tests/packages"), (*RELEASE, *CROSS), (), _LONG),
    "compare-all": Suite("release", pytest("tests/compare"), RELEASE, ("compare", "minors"), _LONG),
    "faults-all": Suite("unit", ctest("dev", "faults"), DEV, (), _LONG),
    "fleet-all": Suite("release", pytest("tests/fleet"), _SIMULATOR, (), _LONG),
    "machine": Suite("live", pytest("tests/machine"), RELEASE, ("core", "machine")),
    "hosts": Suite("live", pytest("--capture=no", "--timeout=0", "tests/hosts")),
}
QUICK = ("architecture", "lab", "lint", "journey", "cli", "unit")
WITHOUT_NODES = ("architecture", "lab", "lint", "cli", "fleet", "packages", "compare", "unit", "faults", "tidy", "etcd")
ALL = ("live", *WITHOUT_NODES, *(name for names in shards.LONG_SUITES for name in names))
NEED_ROOT_FILE_SYSTEMS = ("journey", "live", "packages", "packages-all", "machine", "hosts")


def _unit_file(path: Path, case: str) -> Suite:
    """Builds only its own program, so that an edit is tested within seconds."""
    program = f"unit_{path.parent.name}"
    chosen = case.replace(",", "\\,") or f"[#{path.stem}]"
    report = ("--reporter", "junit", "--out", JUNIT)
    return Suite("unit", (f"build/dev/{program}", "--filenames-as-tags", chosen, *report), (f"dev:{program}",))


def select(word: str) -> tuple[str, Suite]:
    """A suite by its name, or the part of one that FILE, FILE::CLASS or FILE::CLASS::TEST names."""
    if word in SUITES:
        return word, SUITES[word]
    file, _, inner = word.partition("::")
    path = Path(file)
    if path.is_file() and path.parts[:2] == ("tests", "unit"):
        return "unit", _unit_file(path, inner)
    if path.is_file() and path.suffix == ".py":
        name = "journey" if path.stem == "journey_test" else path.parent.name
        name = name if name in SUITES else "lab"
        return name, replace(SUITES[name], command=pytest(word))
    raise LabError(f'there is no suite or test file "{word}"', f"a file below tests/, or one of {', '.join(SUITES)}")


def select_all(words: list[str]) -> list[tuple[str, Suite]]:
    """Whole live classes become one suite, so that they run side by side."""
    words = [each for word in words for each in (shards.live_classes() if word == "live" else [word])]
    words = [shards.pytest_name(word) if word.startswith("live.") else word for word in words]
    chosen = {word: select(word) for word in words}
    alone = list(map(shards.pytest_name, shards.ALONE))
    classes = [word for word in chosen if word.startswith("tests/live/") and word.count("::") < 2 and word not in alone]
    if len(classes) < 2:
        return list(chosen.values())
    return [("live", live(classes)), *(each for word, each in chosen.items() if word not in classes)]


def skipped(suite: Suite, reason: str) -> Suite:
    """Builds nothing, and only counts its tests; see conftest.py."""
    return replace(suite, lane="skipped", builds=(), parts=(), variables={"KCLUSTER_SKIP": reason})
