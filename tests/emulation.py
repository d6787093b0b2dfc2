"""Running the arm64 build on an amd64 machine, with qemu-user."""

import shlex
from pathlib import Path

from kclab import host

BUILD = Path(__file__).resolve().parent.parent / "build/cross"
LIBRARIES = BUILD.with_name("cross-root")
LOADER = "lib/ld-linux-aarch64.so.1"


def wrapper(program):
    """A script that runs it, under the name that the script is called by."""
    host.provide(("qemu-user-static",))
    # qemu looks for every path in this directory first, so it holds nothing but the loader
    prefix = BUILD / "qemu"
    (prefix / LOADER).parent.mkdir(parents=True, exist_ok=True)
    if not (prefix / LOADER).is_symlink():
        (prefix / LOADER).symlink_to(LIBRARIES / LOADER)
    search = ":".join(str(LIBRARIES / each / "aarch64-linux-gnu") for each in ("lib", "usr/lib"))
    qemu = shlex.join(["qemu-aarch64-static", "-L", str(prefix), "-E", f"LD_LIBRARY_PATH={search}"])
    script = BUILD / "emulated" / program.name
    script.parent.mkdir(exist_ok=True)
    script.write_text(f'#!/bin/sh\nexec {qemu} -0 "$0" {shlex.quote(str(program))} "$@"\n')
    script.chmod(0o755)
    return script
