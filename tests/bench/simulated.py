"""How an upgrade by `apply` grows with the number of machines, on the simulated fleet of tests/fleet."""

import statistics
import time
from typing import NamedTuple

from fleet.simulation import APPLY, NEW, Fleet


class Cost(NamedTuple):
    seconds: float
    memory_mb: float  # what the command adds to the simulator's peak
    api_requests: float
    api_mb: float


def measure(fleet: Fleet, *words: str) -> Cost:
    with fleet.scenario():  # a new process, whose peak begins at what the machines' disks take
        before = fleet.request(do="state")
        start = time.monotonic()
        fleet.run(*words).check()
        seconds = time.monotonic() - start
        after = fleet.request(do="state")
    peak, requests, received = (after[key] - before[key] for key in ("peakKilobytes", "apiRequests", "apiBytes"))
    return Cost(seconds, peak / 1024, requests, received / 1024**2)


def upgrade(rounds: int) -> str:
    lines = []
    for machines in (100, 1000):
        fleet = Fleet(3, machines - 3)
        fleet.run(*APPLY).check()
        fleet.cluster["kubernetesVersion"] = NEW
        for name, words in (("plan", (*APPLY, "--dry-run")), ("plan and run", APPLY)):
            costs = [measure(fleet, *words) for _ in range(rounds)]
            cost = Cost(*map(statistics.median, zip(*costs, strict=True)))
            lines.append(
                f"simulated, {machines} machines, {name}: {cost.seconds:.1f} s, {cost.memory_mb:.0f} MB (goal 200), "
                f"{cost.api_requests:.0f} API requests with {cost.api_mb:.1f} MB of responses"
            )
        fleet.close()
    return "\n".join(lines)
