"""What CI runs besides the suites without nodes: a fixed core of live tests, and one shard of everything else."""

import importlib
import json
import subprocess
import unittest
from functools import cache

from kclab.settings import REPOSITORY

COUNT = 8
WORKERS = 3  # live classes that run side by side; they keep two cores busy
DURATIONS = REPOSITORY / "tests/live/durations.json"
UNRECORDED = 400  # seconds that a class counts for until `scripts/test --record` has timed it
# CI is stopped after 90 minutes. The shard ends at this one, which leaves time to remove its labs.
CI_MINUTES = 84
CORE = (
    "live.journey_test.OnAnApiNetwork",
    "live.laws_test.Laws",
    "live.laws_test.LawsFromAFile",
    "live.harmless_test.Harmless",
    "live.apply_test.Apply",
    "live.apply_upgrade_test.UpgradeOfThree",
    "live.recovery_test.RecoveryOfOne",
    "live.released_data_test.FirstReleaseData",
    "live.released_data_test.SecondReleaseData",
    "live.released_data_test.ThirdReleaseData",
    "live.released_site_test.SecondReleaseSite",
    "live.released_site_test.ThirdReleaseSite",
    "live.host_test.HostIsolation",
)
# These run one at a time. Two clusters of three control planes starve each other on two cores: health checks time out,
# and leaders and the virtual IP keep moving.
LARGE = (
    "live.any_network_test.TwoSubnets",
    "live.apply_test.ApplyFive",
    "live.apply_together_test.ApplyTogetherLosingOne",
    "live.apply_upgrade_test.UpgradeOfThree",
    "live.check_test.ThreeControlPlanes",
    "live.edited_by_hand_test.EditedControlPlanes",
    "live.etcd_restore_several_test.RestoreOfThree",
    "live.from_kubeadm_test.FromKubeadm",
    "live.guides_test.LoadBalancer",
    "live.guides_test.Recovery",
    "live.guides_test.VirtualAddress",
    "live.join_control_plane_test.ControlPlanes",
    "live.maintenance_test.MaintenanceOfFive",
    "live.old_cluster_test.OldClusterOfThree",
    "live.random_life_test.LongLifeOfThree",
    "live.reconfigure_test.ReconfigureThree",
    "live.recovery_test.RecoveryOfFive",
    "live.reset_control_plane_test.Leaving",
    "live.rotate_ca_test.RotateCaOfThree",
    "live.upgrade_balanced_test.UpgradeBalanced",
    "live.upgrade_nodes_test.UpgradeNodes",
    "live.upkeep_test.UpkeepOfFour",
)
ALONE = ("live.apply_together_test.ApplyTogether",)  # no other lab runs beside these
ON_REQUEST = (  # hours, or 40 GB of disk
    "live.random_life_test.LongLife",
    "live.random_life_test.LongLifeOfThree",
    "live.offsite_test.EightGigabytes",
)
# Suites that share a build, and an estimate of their minutes on 2 cores. Most of that is compiling, which no test's
# duration records.
LONG_SUITES = {
    ("arm64-unit", "arm64-cli", "packages-all"): 35,
    ("standalone",): 25,
    ("compare-all",): 10,
    ("faults-all", "fleet-all"): 14,
}


@cache
def live_classes() -> list[str]:
    """Every class of tests/live that has tests, by its name in durations.json."""
    found = []
    for path in sorted((REPOSITORY / "tests/live").glob("*_test.py")):
        module = importlib.import_module(f"live.{path.stem}")
        classes = {type(test) for suite in unittest.defaultTestLoader.loadTestsFromModule(module) for test in suite}
        found += sorted(f"{each.__module__}.{each.__name__}" for each in classes if each.__module__ == module.__name__)
    return found


def pytest_name(live_class: str) -> str:
    return "tests/{}/{}.py::{}".format(*live_class.split("."))


def work_unit(test: str) -> str:
    """Tests of one unit run on one worker, one after another. `test` is FILE::CLASS::TEST."""
    its_class = test.rpartition("::")[0]
    return "large" if its_class in map(pytest_name, LARGE) else its_class


def machine_share(live_class: str) -> float:
    if live_class in ALONE:
        return 1
    return 1 / 2 if live_class in LARGE else 1 / 2 / (WORKERS - 1)


def balance(minutes: dict[tuple[str, ...], float], count: int) -> list[tuple[float, list[str]]]:
    """Each shard's minutes and names. The longest piece that is left goes to the shortest shard."""
    shards: list[tuple[float, list[str]]] = [(0, []) for _ in range(count)]
    for names in sorted(minutes, key=lambda names: (-minutes[names], names)):
        shortest = shards.index(min(shards))
        shards[shortest] = (shards[shortest][0] + minutes[names], [*shards[shortest][1], *names])
    return shards


def shards() -> dict[int, tuple[float, list[str]]]:
    """By their numbers, from 1. The names are those of live classes and, in the last shards, of suites."""
    seconds = json.loads(DURATIONS.read_text())
    others = [name for name in live_classes() if name not in (*CORE, *ON_REQUEST)]
    minutes = {(name,): seconds.get(name, UNRECORDED) / 60 * machine_share(name) for name in others}
    return dict(enumerate(reversed(balance({**minutes, **LONG_SUITES}, COUNT)), 1))


def recorded_seconds(live_class: str) -> float:
    return float(json.loads(DURATIONS.read_text()).get(live_class, UNRECORDED))


def of_time(seconds: float) -> int:
    """Shards take turns by the day in UTC, so the fix for a failure meets the shard that failed."""
    return int(seconds // 86400) % COUNT + 1


def of_commit() -> int:
    if not (REPOSITORY / ".git").exists():  # the files of a source archive have the time of its commit
        return of_time((REPOSITORY / "CMakeLists.txt").stat().st_mtime)
    return of_time(int(subprocess.check_output(["git", "show", "--no-patch", "--format=%ct"], cwd=REPOSITORY)))


def record(seconds: dict[str, float]) -> None:
    known = json.loads(DURATIONS.read_text()) | seconds
    kept = {name: round(known[name]) for name in live_classes() if name in known}
    DURATIONS.write_text(json.dumps(kept, indent=2, sort_keys=True) + "\n")
