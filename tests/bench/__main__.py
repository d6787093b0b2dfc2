"""Times kcluster against kubeadm, and etcd's own tools, in turn on this machine:
tests/bench/run [--rounds N] [--kubernetes newest|prebuilt] [--sizes MB,MB…] [CASE…]

Each case runs both tools one after the other, N times (5), and prints the medians and their ratio
beside the ratio to be reached. These machines are shared: only a ratio taken in turn means anything.
join-asks and cp-asks count requests to API servers by their audit logs, not seconds.
"""

import argparse
import sys
from functools import partial

from bench import (
    addons,
    any_minute,
    blank,
    bundle,
    changes,
    check,
    defaults,
    join,
    large,
    live,
    maintenance,
    node,
    offline,
    patch_day,
    recovery,
    simulated,
    storage,
    tunnel,
    upgrade,
    upgrade_path,
    wide,
)
from bench.measure import HEADER, Case, binary_line, compare
from kclab import host, progress
from kclab.jobs import build_parts, build_preset
from kclab.parts.chosen import CURRENT, NAME, PREBUILT_MINOR, PREVIOUS, VERSIONS, node_parts
from kclab.settings import CACHE
from kclab.shell import LabError

# name, unit, one measurement of a tool, ratio to be reached
CASES = [
    Case("version", "ms", offline.version_time, 0.5),
    Case("memory", "MB", offline.version_memory, 0.5),
    Case("certs", "s", offline.certificates, None),
    Case("offline", "s", offline.offline_phases, None),
    Case("join-new", "s", join.after_init, 0.3, warm_up=False),
    Case("join", "s", join.worker, 0.3),
    Case("join-asks", "", join.worker_requests, None),
    Case("join-cp", "s", join.control_plane, 0.8),
    Case("cp-asks", "", join.control_plane_requests, None),
    Case("reset", "s", join.reset, 0.3),
    Case("reset-cp", "s", join.reset_control_plane, 0.3),
    Case("renew", "s", node.renew, None),
    Case("images", "ms", node.images, None),
    Case("upgrade", "s", upgrade.apply, 0.1, warm_up=False),
]
# Cases that make their own lines, of that many rounds.
ENDS = {
    "init": live.init,
    "pull": live.pull,
    "large": large.cluster,
    "bound": live.bound,
    "leaders-bound": live.leaders_bound,
    "join-bound": join.bound,
    "reset-bound": join.reset_bound,
    "many": join.many,
    "doctor": node.doctor,
    "upgrade-parts": upgrade.parts,
    "reconfigure": changes.reconfigure,
    "apply": changes.apply,
    "defaults": defaults.cost,
    "blank": blank.first_cluster,
    "driver": changes.driver,
    "check": check.check,
    "many-machines": check.many_machines,
    "upload": recovery.upload,
    "recover": recovery.recover,
    "changes": any_minute.cost,
    "addons": addons.unchanged_plan,
    "simulated": simulated.upgrade,
    "upgrade-path": upgrade_path.three_minors,
    "bundle": bundle.create_and_deliver,
    "tunnel": tunnel.throughput,
    "maintenance": maintenance.one_control_plane,
    "maintenance-ha": maintenance.three_control_planes,
    "patch": maintenance.without_drains,
    "update": patch_day.good_update,
    "update-bound": patch_day.bound,
    "wide": wide.every_command,
    "large-objects": wide.large_objects,
}

# Groups of components that cases need beyond nodes of two versions.
PARTS = {"maintenance": "client", "maintenance-ha": "client", "patch": "client", "upgrade-path": "prebuilt-path"}
PARTS |= dict.fromkeys(("recover", "changes", *storage.NAMES), "etcd-tools")
PARTS["defaults"] = "firewall"
ON_SHARED_CLUSTER = "join join-asks join-cp cp-asks reset reset-cp renew join-bound reset-bound many doctor".split()
TARGETS = {"simulated": "simulated_fleet", **dict.fromkeys(storage.NAMES, "restore_alone")}


def prepare(names: list[str]) -> None:
    """Nothing is compiled once the measuring has begun."""
    host.prepare()
    host.provide(["iperf3"] * ("tunnel" in names))
    parts = [*node_parts(CURRENT, PREVIOUS), *dict.fromkeys(PARTS[name] for name in names if name in PARTS)]
    parts += ["prebuilt-path"] * (NAME == PREBUILT_MINOR)
    with build_parts(parts, CACHE / "log") as components:
        for target in ("kcluster", *(TARGETS[name] for name in names if name in TARGETS)):
            with build_preset("release", CACHE / "log", target=target) as build:
                build.check()
        components.check()


def measure(names: list[str], rounds: int) -> None:
    """The shared cluster ends before any other case begins, because even an idle control plane uses the CPU."""
    lines = {case.name: partial(compare, case) for case in CASES} | ENDS
    for shared in (True, False):
        for name, line in lines.items():
            if name in names and (name in ON_SHARED_CLUSTER) == shared:
                print(line(rounds), flush=True)
        join.settled.end()


def main() -> int:
    parser = argparse.ArgumentParser(
        prog="tests/bench/run", allow_abbrev=False, description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    )
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument(
        "--sizes",
        default=",".join(map(str, storage.SIZES)),
        metavar="MB,MB…",
        help="of the databases of backup, verify and restore (%(default)s)",
    )
    parser.add_argument("--kubernetes", choices=VERSIONS, help="default: the newest if it is in the cache")
    every = [*(case.name for case in CASES), *ENDS, *storage.NAMES]
    parser.add_argument("cases", nargs="*", metavar="CASE", help=", ".join(every))
    chosen = parser.parse_args()
    for name in chosen.cases:
        if name not in every:
            parser.error(f'there is no case "{name}"')
    names = chosen.cases or every
    progress.report_when_quiet(60)
    prepare(names)
    print(f"Kubernetes {CURRENT}, upgrades from {PREVIOUS}")
    print(binary_line(), HEADER, sep="\n", flush=True)
    measure(names, chosen.rounds)
    if any(name in names for name in storage.NAMES):
        storage.compare(names, [int(size) for size in chosen.sizes.split(",")], chosen.rounds)
    return 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except LabError as error:
        sys.exit(f"error: {error}\n  try: {error.remedy}" if error.remedy else f"error: {error}")
    finally:
        join.settled.end()
