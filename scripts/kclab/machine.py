"""Starting the process that becomes a node, and telling a node's processes apart."""

import os
import subprocess
from collections.abc import Sequence
from pathlib import Path

from kclab import cgroups
from kclab.disks import Layers
from kclab.settings import PACKAGE

# All that runc and the kubelet ask of the kernel beyond what nspawn allows by itself.
_SYSCALLS = "@keyring bpf @mount @module @privileged @reboot @clock @obsolete"
# These would change the host.
_DENIED = "swapon swapoff settimeofday clock_settime"
# systemd 256 and 257 boot on cgroup v1 only when they are told so twice.
_CGROUP_V1 = ("systemd.unified_cgroup_hierarchy=0", "SYSTEMD_CGROUP_ENABLE_LEGACY_FORCE=1")
# The lab takes care of its own locks; nspawn's would be left behind by a power cut.
_ENVIRONMENT = {"SYSTEMD_NSPAWN_LOCK": "0"}


def spawn(full_name: str, name: str, layers: Layers, groups: Sequence[Path]) -> None:
    """Starts a node as a process that outlives this one; its console goes to console.log."""
    argv = [
        str(PACKAGE / "boot.sh"), *layers.paths(), *map(str, groups), "--",
        *_options(full_name, name, layers),
    ]
    with (layers.folder / "console.log").open("wb") as console:
        subprocess.Popen(
            argv, stdin=subprocess.DEVNULL, stdout=console, stderr=console,
            start_new_session=True, cwd="/", env={**os.environ, **_ENVIRONMENT},
        )


def _options(full_name: str, name: str, layers: Layers) -> list[str]:
    return [
        "--quiet", "--keep-unit", "--register=no", "-D", str(layers.root),
        f"--machine={full_name}", f"--hostname={name}",
        f"--network-namespace-path=/run/netns/{full_name}",
        "--capability=all", f"--system-call-filter={_SYSCALLS}", f"--system-call-filter=~{_DENIED}", "--console=pipe",
        "--bind=/dev/kmsg", "--resolv-conf=off", "--timezone=off", "--link-journal=no",
        *(f"--bind={disk}:{point}" for disk, point in layers.binds()), "--boot",
        *(() if cgroups.is_unified() else _CGROUP_V1),
    ]


def program(pid: int) -> str:
    """What the process runs; empty if it has ended."""
    try:
        return Path(f"/proc/{pid}/comm").read_text().strip()
    except OSError:
        return ""


def is_first(pid: int) -> bool:
    """Whether it is process 1 of a namespace just below this machine's: a node's, no pod's."""
    try:
        status = Path(f"/proc/{pid}/status").read_text()
    except OSError:
        return False
    numbers = next(line for line in status.splitlines() if line.startswith("NSpid:")).split()[1:]
    return len(numbers) == 2 and numbers[1] == "1"
