"""The jobs of `scripts/test`: how each is run, and what it needs first. docs/testing.md says what they check."""

import os
import sys
from dataclasses import dataclass, field, replace
from pathlib import Path

import live_classes
from kclab.parts import cache, chosen, versions
from kclab.settings import REPOSITORY
from kclab.shell import LabError

JUNIT = "@junit@"  # stands for the suite's result file
CORES = len(os.sched_getaffinity(0))
# The suites of a lane run one after another, and lanes side by side. No other test starts until FIRST has passed.
# NODES has room for several labs.
FIRST, NODES = "first", "nodes"
# Lanes whose servers elect leaders: a starved member loses its own, so everything else yields to them.
TIMED = (NODES, "etcd")


@dataclass(frozen=True)
class Suite:
    lane: str
    command: tuple[str, ...]
    builds: tuple[str, ...] = ()  # CMake presets; "fast:unit_base" is one target of one
    parts: tuple[str, ...] = ()  # groups of the lab's components
    variables: dict[str, str] = field(default_factory=dict)
    needs_root: bool = False


def pytest(*words: str) -> tuple[str, ...]:
    return (sys.executable, "-m", "pytest", "--verbose", "--tb=short", f"--junitxml={JUNIT}", *words)


def ctest(preset: str, label: str, jobs: int = CORES) -> tuple[str, ...]:
    report = ("--output-on-failure", "--output-junit", JUNIT)
    return ("ctest", "--test-dir", f"build/{preset}", "--label-regex", label, "--parallel", str(jobs), *report)


def _etcd_programs() -> dict[str, str]:
    """etcdctl and etcdutl lie beside KCLUSTER_ETCD."""
    found = {"KCLUSTER_ETCD": versions.ETCD}
    found |= {"KCLUSTER_ETCD_" + "_".join(version.split(".")[:2]): version for version in versions.OTHER_ETCDS}
    return {name: str(cache.root() / f"bin/etcd-{version}/etcd") for name, version in found.items()}


PROGRAM, FAST, RELEASE, DEV, CROSS = ("fast:kcluster",), ("fast",), ("release",), ("dev",), ("cross",)
_STATIC = "tests/static/source_test.py"
_LAB_TESTS = ("scripts/kclab", *sorted(f"tests/{path.name}" for path in (REPOSITORY / "tests").glob("test_*.py")))
_OPTIMIZED = {"KCLUSTER_UNDER_TEST": str(REPOSITORY / "build/release/kcluster")}
_EMULATED = {"KCLUSTER_UNDER_TEST": str(REPOSITORY / "build/cross/emulated/kcluster")}
# qemu-user passes no nftables messages on, and its posix_spawn() reports no failure.
_BEYOND_QEMU = "the kernel takes (the rules of both|a tunnel)|nft shows the rule|a missing program is exit status 127"
_SIMULATOR = (*PROGRAM, "fast:simulated_fleet")
_OPTIMIZED_SIMULATOR = (*RELEASE, "release:simulated_fleet")
_CROSS_PROGRAM = ("cross:kcluster",)
_ON_ALL_CORES = (f"-n{CORES}", "--dist=loadscope")
_COMPARE = pytest("tests/compare", f"-n{4 * CORES}")  # a third of kubeadm's dry runs sit idle for 15 s
_LONG = {"KCLUSTER_TEST_ALL": "1"}
_NEWEST = {chosen.VARIABLE: chosen.NEWEST}

SUITES = {
    "architecture": Suite(FIRST, pytest(f"{_STATIC}::Architecture")),
    "lab": Suite(FIRST, pytest(*_LAB_TESTS)),
    "lint": Suite(FIRST, pytest(f"{_STATIC}::Lint")),
    "cli": Suite("program", pytest("tests/cli"), PROGRAM),
    "fleet-once": Suite("program", pytest("tests/fleet/laws_test.py", "-k", "what_the_run_then_does"), _SIMULATOR),
    "fleet-gate": Suite("program", pytest("tests/fleet", "-m", "not slow", *_ON_ALL_CORES), _SIMULATOR),
    "fleet": Suite("program", pytest("tests/fleet", *_ON_ALL_CORES), _SIMULATOR),
    "fleet-all": Suite(
        "program", pytest("--timeout=0", "tests/fleet", *_ON_ALL_CORES), _OPTIMIZED_SIMULATOR, (), _LONG | _OPTIMIZED
    ),
    "packages": Suite("program", pytest("tests/packages"), RELEASE, (), _OPTIMIZED, needs_root=True),
    "packages-all": Suite("program", pytest("tests/packages"), RELEASE + _CROSS_PROGRAM, (), _OPTIMIZED | _LONG, True),
    "compare": Suite("program", _COMPARE, PROGRAM, ("compare",)),
    "compare-all": Suite("program", _COMPARE, PROGRAM, ("compare", "minors"), _LONG),
    "arm64-cli": Suite("program", pytest("tests/cli", *_ON_ALL_CORES), _CROSS_PROGRAM, (), _EMULATED),
    "unit": Suite("unit", ctest("fast", "unit"), FAST),
    "faults": Suite("unit", ctest("fast", "faults"), FAST),
    "tidy": Suite("unit", pytest("--capture=no", "--timeout=0", f"{_STATIC}::Tidy"), FAST),
    "sanitized": Suite("unit", ctest("dev", "unit"), DEV),
    "faults-all": Suite("unit", ctest("dev", "faults"), DEV, (), _LONG),
    "standalone": Suite("unit", pytest("--capture=no", "--timeout=0", f"{_STATIC}::Standalone"), FAST),
    "arm64-unit": Suite("unit", (*ctest("cross", "unit"), "--exclude-regex", _BEYOND_QEMU), CROSS),
    "etcd": Suite("etcd", ctest("dev", "etcd", jobs=3), DEV, ("etcd-tools", "etcds"), _etcd_programs()),
    "machine": Suite(NODES, pytest("tests/machine"), RELEASE, ("core", "machine"), _OPTIMIZED | _NEWEST, True),
    "conformance": Suite(
        NODES,
        pytest("--capture=no", "--timeout=0", "tests/conformance/conformance_test.py"),
        PROGRAM,
        ("core", "upgrade", "conformance"),
        _NEWEST,
        True,
    ),
    "network-policies": Suite(
        NODES,
        pytest("--capture=no", "--timeout=0", "tests/conformance/network_policies_test.py"),
        PROGRAM,
        (*chosen.node_parts(versions.PREBUILT[1]), "firewall", "network-policies"),
        {chosen.VARIABLE: chosen.PREBUILT},
        True,
    ),
    "hosts": Suite(NODES, pytest("--capture=no", "--timeout=0", "tests/hosts"), needs_root=True),
}
QUICK = ("architecture", "lab", "Journey", "cli", "fleet-once", "unit")
# The live classes stand longest first, so that the labs end together.
GATE = (
    *("architecture", "lab", "lint", "cli", "fleet-gate", "unit", "faults", "tidy"),
    *("HighAvailability", "EveryKey", "ByHand", "SixthReleaseData", "Inherited", "Laws", "Journey", "Harmless"),
    *("BareAndOffline", "SixthReleaseSite", "LawsFromAFile", "WithExternalEtcd", "OneMachine"),
    *("SecondYear", "Team", "PatchDay", "OfflineCrio", "AlertRules"),
)
_ON_REQUEST = ("machine", "hosts", "conformance", "network-policies", *live_classes.ON_REQUEST)


def everything() -> list[str]:
    """The jobs of --all. Of a suite that comes in several sizes, only the largest."""
    smaller = {"fleet-once", "fleet-gate", *(name for name in SUITES if f"{name}-all" in SUITES)}
    return [name for name in (*SUITES, *live_classes.files()) if name not in (*smaller, *_ON_REQUEST)]


def _live_class(name: str, kubernetes: str) -> Suite:
    kubernetes = chosen.NEWEST if name in live_classes.NEWEST_ONLY else kubernetes
    if kubernetes == chosen.PREBUILT and name in live_classes.ACROSS_A_MINOR:
        kubernetes = chosen.PREBUILT_STEP
    parts = chosen.node_parts(*reversed(chosen.VERSIONS[kubernetes]))
    parts += ["etcds-3.5"] if kubernetes == chosen.PREBUILT_STEP else []
    parts += [] if name in QUICK else ["etcd-tools"]
    parts += [group for group, users in live_classes.PARTS.items() if name in users]
    builds, variables = (RELEASE, _OPTIMIZED) if name in live_classes.OPTIMIZED else (PROGRAM, {})
    variables = variables | {chosen.VARIABLE: kubernetes} | (_LONG if name in live_classes.ON_REQUEST else {})
    return Suite(NODES, pytest(f"{live_classes.files()[name]}::{name}"), builds, tuple(parts), variables, True)


def _unit_file(path: Path, case: str) -> Suite:
    """Builds only its own program, so that an edit is tested within seconds."""
    program = f"unit_{path.parent.name}"
    cases = case.replace(",", "\\,") or f"[#{path.stem}]"
    report = ("--reporter", "junit", "--out", JUNIT)
    return Suite("unit", (f"build/fast/{program}", "--filenames-as-tags", cases, *report), (f"fast:{program}",))


def select(word: str, kubernetes: str = chosen.NAME) -> dict[str, Suite]:
    """The jobs for a suite, a live class, CLASS::WORDS, FILE, FILE::CLASS or FILE::CLASS::TEST. Part of a job is
    named by `word`."""
    if word in SUITES:
        return {word: SUITES[word]}
    file, _, inner = word.partition("::")
    if inner and file in live_classes.files():
        whole = _live_class(file, kubernetes)
        return {word: replace(whole, command=(*whole.command, "-k", inner.replace(",", " or ")))}
    path = Path(file)
    if path.is_file() and path.parts[:2] == ("tests", "unit"):
        return {word: _unit_file(path, inner)}
    if path.is_file() and path.suffix == ".py" and path.parent.name != "live":
        of_directory = SUITES.get(path.parent.name, SUITES["lab"])
        whole = next((each for each in SUITES.values() if each.command[-1] == file), of_directory)
        return {word: replace(whole, command=pytest(word))}
    its_class, _, test = inner.partition("::")
    names = [
        name
        for name, its_file in live_classes.files().items()
        if word == name
        or (its_file, name) == (file, its_class)
        or (word in ("live", its_file) and name not in _ON_REQUEST)
    ]
    if not names:
        remedy = f"a file below tests/, a class of tests/live, or one of live, {', '.join(SUITES)}"
        raise LabError(f'there is no suite, class or test file "{word}"', remedy)
    if test:
        return {word: replace(_live_class(its_class, kubernetes), command=pytest(word))}
    return {name: _live_class(name, kubernetes) for name in names}


def skipped(suite: Suite, reason: str) -> Suite:
    """Builds nothing, and only counts its tests; see conftest.py."""
    return Suite("skipped", suite.command, variables={"KCLUSTER_SKIP": reason})
