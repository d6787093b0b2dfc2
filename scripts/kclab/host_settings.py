"""The settings of the host's kernel that nodes need. They are restored when the last lab is removed.

Callers hold the lock of all labs.
"""

import json
from contextlib import suppress
from pathlib import Path

from kclab import cgroups
from kclab.settings import LABS
from kclab.shell import run

# A node has about 35 inotify instances (systemd, containerd, kubelet, pods), all as root of one kernel.
_WATCHERS = 1024
_WATCHERS_LIMIT = Path("/proc/sys/fs/inotify/max_user_instances")
_BRIDGE = Path("/proc/sys/net/bridge")
_CONTROLLERS = ("cpu", "cpuset", "io", "memory", "pids")
_MODULE = "br_netfilter"


def apply() -> None:
    before = _WATCHERS_LIMIT.read_text()
    if int(before) < _WATCHERS:
        _remember(str(_WATCHERS_LIMIT), before)
        _WATCHERS_LIMIT.write_text(f"{_WATCHERS}\n")
    if not _BRIDGE.exists():
        _remember(_MODULE, "")
        run(["modprobe", _MODULE]).check()
        for setting in _bridge_filters():  # the host's own bridges must not start to pass through its firewall
            setting.write_text("0\n")
    if cgroups.is_unified():
        enabled = cgroups.ROOT / "cgroup.subtree_control"
        for name in (cgroups.ROOT / "cgroup.controllers").read_text().split():
            if name in _CONTROLLERS and name not in enabled.read_text().split():
                _remember(str(enabled), f"-{name}")
                enabled.write_text(f"+{name}")


def restore() -> None:
    """Does nothing while there is a lab. What another program has begun to use meanwhile stays."""
    if any(path.is_dir() for path in LABS.iterdir()):
        return
    for setting, value in _remembered():
        if setting != _MODULE:
            with suppress(OSError):  # the kernel refuses to disable a controller that is in use
                Path(setting).write_text(value)
        elif all(int(each.read_text()) == 0 for each in _bridge_filters()):
            run(["rmmod", _MODULE])
    for record in LABS.glob("host-*.json"):
        record.unlink()


def _bridge_filters() -> list[Path]:
    return list(_BRIDGE.glob("bridge-nf-call-*"))


def _record() -> Path:
    """One for each boot, since a reboot restores everything."""
    return LABS / f"host-{Path('/proc/sys/kernel/random/boot_id').read_text().strip()}.json"


def _remembered() -> list[list[str]]:
    return list(json.loads(_record().read_text())) if _record().exists() else []


def _remember(setting: str, value: str) -> None:
    _record().write_text(json.dumps([*_remembered(), [setting, value]]))
