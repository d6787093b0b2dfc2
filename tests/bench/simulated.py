"""How an upgrade by `apply` grows with the number of machines, on the simulated fleet of tests/fleet."""

import statistics
import time

from fleet.simulation import APPLY, NEW, Fleet


def one_upgrade(machines: int) -> tuple[float, float, float]:
    """Seconds to plan, seconds to plan and run, and the megabytes that this adds to the simulator's peak."""
    fleet = Fleet(3, machines - 3)
    fleet.run(*APPLY).check()
    fleet.cluster["kubernetesVersion"] = NEW
    seconds = []
    with fleet.scenario():  # a new process, whose peak begins at what the machines' disks take
        before = fleet.request(do="state")["peakKilobytes"]
        for words in ((*APPLY, "--dry-run"), APPLY):
            start = time.monotonic()
            fleet.run(*words).check()
            seconds.append(time.monotonic() - start)
        added = fleet.request(do="state")["peakKilobytes"] - before
    fleet.close()
    return seconds[0], seconds[1], added / 1024


def upgrade(rounds: int) -> str:
    lines = []
    for machines in (100, 1000):
        plan, run, memory = map(statistics.median, zip(*(one_upgrade(machines) for _ in range(rounds)), strict=True))
        lines.append(f"simulated, {machines} machines: plan {plan:.2f} s, run {run:.1f} s, {memory:.0f} MB (goal 200)")
    return "\n".join(lines)
