"""Whether ccache has most of what a preset compiles. It cannot be asked, so each build notes what it has compiled."""

import hashlib
import shutil
import subprocess
from pathlib import Path

import unity
from kclab.settings import REPOSITORY
from kclab.shell import run


def _note_file(preset: str) -> Path | None:
    """In ccache's directory, so that both are lost together."""
    if not shutil.which("ccache"):
        return None
    return Path(run(["ccache", "--get-config", "cache_dir"]).check().out.strip()) / f"kcluster-{preset}"


def digests(preset: str, root: Path = REPOSITORY) -> set[str]:
    """One for each unit of that configured preset. It changes with the unit's files, their headers and the flags."""
    settings = b"".join(path.read_bytes() for path in (root / "CMakePresets.json", *sorted(root.glob("cmake/*"))))
    return {
        hashlib.sha256(settings + b"".join(path.read_bytes() for path in sorted(unity.headers(unit, root)))).hexdigest()
        for unit in root.glob(f"build/{preset}/unity/*.cpp")
    }


def note(preset: str, root: Path = REPOSITORY) -> None:
    if file := _note_file(preset):
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text("\n".join(digests(preset, root)))


def is_warm(preset: str, root: Path = REPOSITORY) -> bool:
    """True if at least half of its units are as they were when this machine last built it."""
    file = _note_file(preset)
    if not file or not file.exists():
        return False
    if subprocess.run(["cmake", "--preset", preset], cwd=root, capture_output=True).returncode:
        return True  # its build will report the error
    units = digests(preset, root)
    return 2 * len(units.intersection(file.read_text().split())) >= len(units)
