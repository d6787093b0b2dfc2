"""What scripts/package makes, made once for all tests of this folder."""

from __future__ import annotations

import functools
import subprocess
from pathlib import Path

from extent import ALL

ROOT = Path(__file__).resolve().parents[2]
KCLUSTER = ROOT / "build" / "release" / "kcluster"
LIMIT = 1200  # s that an installation may take after its update: the machine is busy, the package servers are far


def ask(*argv: str, **more) -> str:
    done = subprocess.run(argv, capture_output=True, text=True, cwd=ROOT, **more)
    if done.returncode:
        raise AssertionError(f"{' '.join(argv)}: {done.stdout[-3000:]}{done.stderr[-3000:]}")
    return done.stdout


@functools.cache
def packages() -> Path:
    """The folder they lie in; the suite has built the program. In packages-all, for both architectures."""
    ask("scripts/package", *([] if ALL else ["--built"]))
    return ROOT / "build" / "packages"


def only(pattern: str, architecture: str = "amd64") -> Path:
    other = "arm64" if architecture == "amd64" else "amd64"
    found = [path for path in packages().glob(pattern) if other not in path.name]
    if len(found) != 1:
        raise AssertionError(f"{pattern}: {found}")
    return found[0]
