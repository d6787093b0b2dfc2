"""A Go toolchain new enough to build the parts, installed if the machine has none."""

from __future__ import annotations

import glob
import os
import re
import shutil
import subprocess

from . import packages
from .step import Step

Version = tuple[int, int]

OLDEST: Version = (1, 21)  # from here on Go fetches the toolchain that a go.mod asks for
PACKAGED = "1.24"  # in Debian 13


def provide(step: Step) -> str:
    """A usable `go`. It fetches a newer toolchain where a go.mod asks for one."""
    version, go = _newest_installed()
    step.env |= {"GOTOOLCHAIN": "auto", "GOPATH": str(step.cache / "go"), "GOCACHE": str(step.cache / "go-build")}
    return go if version >= OLDEST else _unpack(step)


def _newest_installed() -> tuple[Version, str]:
    """Looks also where Debian and Ubuntu keep versions side by side, off the PATH."""
    candidates = glob.glob("/usr/lib/go-*/bin/go")
    on_path = shutil.which("go")
    if on_path:
        candidates.append(on_path)
    return max(((_version_of(go), go) for go in candidates), default=((0, 0), ""))


def _version_of(go: str) -> Version:
    """The toolchain's own version, not the one that a go.mod around us would switch to."""
    env = {**os.environ, "GOTOOLCHAIN": "local"}
    done = subprocess.run([go, "version"], env=env, cwd="/", capture_output=True, text=True,
                          check=False)
    found = re.search(r"go(\d+)\.(\d+)", done.stdout)
    return (int(found[1]), int(found[2])) if found else (0, 0)


def _unpack(step: Step) -> str:
    """Into the cache, since Debian 12's own is too old."""
    home = step.cache / f"go-{PACKAGED}"
    if not home.exists():
        unpacked = step.workspace / "go"
        packages.unpack(step, "trixie", (f"golang-{PACKAGED}-go", f"golang-{PACKAGED}-src"), unpacked)
        unpacked.rename(home)
    return str(home / f"usr/lib/go-{PACKAGED}/bin/go")
