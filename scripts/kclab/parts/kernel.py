"""User-Mode Linux for `scripts/lab machine`: a kernel that runs as a process, so it needs no KVM.

It is built from Debian's source package. Debian 12's own User-Mode Linux lacks cpuset, NAT and a second CPU.
"""

from __future__ import annotations

import os
import re
from pathlib import Path

from . import packages
from .part import Part
from .step import Step, StepFailed
from .versions import LINUX

RECIPE = "1"  # to be raised when what follows builds something else
PROGRAM = f"bin/linux-{LINUX}/linux"
MODULES = f"bin/linux-{LINUX}/modules.tar"  # the content of /lib/modules

_SUITE = "sid"
_SOURCE = f"linux-source-{LINUX}"
_CONFIG = Path(__file__).with_name("kernel.config")
_TOOLS = {"make": "make", "flex": "flex", "bison": "bison", "bc": "bc", "depmod": "kmod", "xz": "xz-utils"}
# file, pattern, replacement
_EDITS = (
    # A tap device has no queues, so taking their lock panics a kernel with two CPUs.
    ("arch/um/drivers/vector_kern.c", r"(?m)^.*spin_(?:un)?lock\w*\(.*head_lock.*\n", ""),
    # The kubelet does not start unless /proc/cpuinfo has a clock rate.
    ("arch/um/kernel/um_arch.c", r'(?m)^.*"vendor_id.*\n', r'\g<0>\tseq_puts(m, "cpu MHz\\t\\t: 2000.000\\n");\n'),
)


def kernel() -> Part:
    recipe = (RECIPE, _CONFIG.read_text(encoding="utf-8"), str(_EDITS))
    return Part(f"linux-{LINUX}", (PROGRAM, MODULES), recipe, _build)


def _build(step: Step) -> None:
    for command, package in _TOOLS.items():
        packages.ensure_command(step, command, (package,))
    source = _fetch(step)
    for name, pattern, replacement in _EDITS:
        _edit(source / name, pattern, replacement)
    make = ("make", "ARCH=um", f"-j{os.cpu_count()}")
    step.run((*make, "x86_64_defconfig"), source)
    step.run(("scripts/kconfig/merge_config.sh", "-m", ".config", str(_CONFIG)), source)
    step.run((*make, "olddefconfig"), source)
    step.run((*make, "linux", "modules"), source)
    step.run((*make, f"INSTALL_MOD_PATH={step.workspace}", "INSTALL_MOD_STRIP=1", "modules_install"), source)
    step.run(("tar", "-C", "lib/modules", "-cf", str(step.output(MODULES)), "."))
    (source / "vmlinux").rename(step.output(PROGRAM))


def _fetch(step: Step) -> Path:
    packages.unpack(step, _SUITE, (_SOURCE,), step.workspace / "package")
    step.run(("tar", "-xf", f"package/usr/src/{_SOURCE}.tar.xz"))
    return step.workspace / _SOURCE


def _edit(path: Path, pattern: str, replacement: str) -> None:
    text, count = re.subn(pattern, replacement, path.read_text(encoding="utf-8"))
    if not count:
        raise StepFailed(f"{path.name} of {_SOURCE} no longer matches {pattern}; update _EDITS in {__file__}")
    path.write_text(text, encoding="utf-8")
