"""How long each job took when it last passed on this machine. `scripts/test --all` starts long jobs first."""

import json
import os
from collections.abc import Iterable
from pathlib import Path

from kclab.settings import CACHE
from live_classes import ALONE, LARGE

FILE = CACHE / "test-seconds.json"
GUESS = 400  # seconds, for a job that has not passed here yet


def _read(file: Path) -> dict[str, int]:
    return json.loads(file.read_text()) if file.exists() else {}


def seconds_of(names: Iterable[str], file: Path = FILE) -> dict[str, int]:
    known = _read(file)
    return {name: known.get(name, GUESS) for name in names}


def note(name: str, seconds: float, file: Path = FILE) -> None:
    """Of two runs that end a job at once, one may lose its figure, which only changes an order."""
    file.parent.mkdir(parents=True, exist_ok=True)
    draft = file.with_name(f".{file.name}.{os.getpid()}")
    draft.write_text(json.dumps(_read(file) | {name: round(seconds)}, indent=0, sort_keys=True))
    draft.replace(file)


def longest_first(names: Iterable[str], file: Path = FILE) -> list[str]:
    """Jobs that cannot share the machine lead, so that none of them is left to run alone at the end."""
    seconds = seconds_of(names, file)
    return sorted(seconds, key=lambda name: (name not in ALONE, name not in LARGE, -seconds[name]))
