"""Draws the steps of a cluster's life from a seed, and finds the shortest sequence that still fails."""

import random
from dataclasses import dataclass

# Each operation with its variants. They are drawn equally often, unless WEIGHTS says otherwise.
OPERATIONS = {
    "upgrade": ("",),
    "rollback": ("",),
    "reconfigure": ("apiserver", "scheduler", "etcd", "kubelet", "san"),
    "unconfigure": ("",),
    "encryption": ("enable", "rotate", "disable"),
    "renew": ("all", "apiserver"),
    "rotate": ("all", "cluster", "etcd", "front-proxy", "sa"),
    "stage": ("all", "cluster", "etcd", "back"),
    "backup": ("",),
    "restore": ("newest", "oldest"),
    "undo": ("",),
    "edit": ("kube-apiserver", "kube-scheduler"),
    "network": ("vxlan", "bridge"),
    "balancer": ("",),
}
WEIGHTS = {"encryption": 2, "restore": 2, "reconfigure": 1.5, "upgrade": 1.5}
KILLED_SHARE = 0.3
LAST_KILL = 14


@dataclass(frozen=True)
class Step:
    """Written as `upgrade`, `encryption:rotate` or `upgrade@5`, which is killed at its fifth progress event."""

    operation: str
    variant: str = ""
    killed_at: int = 0

    def __str__(self):
        return self.operation + f":{self.variant}" * bool(self.variant) + f"@{self.killed_at}" * bool(self.killed_at)


def parse(text):
    steps = []
    for word in text.split():
        name, _, killed_at = word.partition("@")
        operation, _, variant = name.partition(":")
        if variant not in OPERATIONS.get(operation, ()):
            raise ValueError(f'invalid step "{word}"; the operations are {OPERATIONS}')
        steps.append(Step(operation, variant, int(killed_at or 0)))
    return steps


def as_text(steps):
    return " ".join(map(str, steps))


def draw(seed, count):
    chance, steps = random.Random(seed), []
    for _ in range(count):
        (operation,) = chance.choices(list(OPERATIONS), [WEIGHTS.get(name, 1) for name in OPERATIONS])
        killed = operation != "edit" and chance.random() < KILLED_SHARE
        steps.append(Step(operation, chance.choice(OPERATIONS[operation]), killed * chance.randint(1, LAST_KILL)))
    return steps


def shortest(steps, fails, attempts):
    """Drops ever smaller runs of steps for as long as `fails` still holds, and calls it at most that often."""
    size = max(len(steps) // 2, 1)
    while size:
        start = 0
        while start < len(steps) and attempts:
            attempts -= 1
            shorter = steps[:start] + steps[start + size :]
            if shorter and fails(shorter):
                steps = shorter
            else:
                start += size
        size //= 2
    return steps


def assert_outcomes(outcomes, expected=None):
    """Drawn steps have no expected outcomes. Many make no sense where they stand, but most must get through."""
    if expected is not None and outcomes != expected:
        raise AssertionError(f"the outcomes were {outcomes}, not {expected}")
    if expected is None and 2 * outcomes.count("refused") > len(outcomes):
        raise AssertionError(f"most steps were refused: {outcomes}")
