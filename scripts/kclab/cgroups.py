"""A node's own group in every mounted cgroup hierarchy.

The starting process joins the groups before it makes the node's cgroup namespace, so the node
sees them as its roots; otherwise the kubelets of all nodes would share one /kubepods. With cgroup v2 only
leaves may have processes: the starting process is in boot, and the node below machine/payload.
"""

import os
import signal
from collections.abc import Iterator
from contextlib import suppress
from functools import partial
from pathlib import Path

from kclab.mounts import table
from kclab.shell import LabError, wait

ROOT = Path("/sys/fs/cgroup")


def is_unified() -> bool:
    """Whether this machine has cgroup v2 alone."""
    return (ROOT / "cgroup.controllers").exists()


def hierarchies() -> list[Path]:
    """Every cgroup hierarchy of this machine. Other programs, such as VPN clients, mount more elsewhere."""
    if is_unified():
        return [ROOT]
    mounted = (Path(point) for point, kind, _ in table() if kind in ("cgroup", "cgroup2"))
    return list(dict.fromkeys(point for point in mounted if point.parent == ROOT))


def _fill_cpuset(group: Path) -> None:
    """A new version 1 cpuset is empty and takes no process until it is filled."""
    for name in ("cpuset.cpus", "cpuset.mems"):
        file = group / name
        if file.exists() and not file.read_text().strip():
            file.write_text((group.parent / name).read_text())


class Groups:
    """The groups of one node, one in each hierarchy, all of the same name."""

    def __init__(self, name: str) -> None:
        self.folders = [hierarchy / name for hierarchy in hierarchies()]

    def make(self) -> None:
        """Makes the groups; those that exist stay as they are."""
        if not self.folders:
            raise LabError("no cgroup hierarchy is mounted below /sys/fs/cgroup")
        for folder in self.folders:
            folder.mkdir(exist_ok=True)
            if is_unified():
                controllers = (folder / "cgroup.controllers").read_text().split()
                (folder / "cgroup.subtree_control").write_text(" ".join(f"+{name}" for name in controllers))
                (folder / "boot").mkdir(exist_ok=True)
            else:
                _fill_cpuset(folder)

    def for_boot(self) -> list[Path]:
        """The groups of the process that starts the node."""
        return [self.folders[0] / "boot"] if is_unified() else self.folders

    def for_commands(self) -> list[Path]:
        """The groups that a command in the node joins. nspawn puts a level between where systemd manages."""
        if is_unified():
            return [self.folders[0] / "machine/payload/init.scope"]
        inner = [folder / "payload" for folder in self.folders]
        return [i if i.exists() else i.parent for i in inner]

    def pids(self) -> set[int]:
        """Every process of the node, in whichever hierarchy it is still listed."""
        return {pid for folder in self.folders for group in _tree(folder) for pid in _pids(group)}

    def cpu_seconds(self) -> float:
        """The CPU time that the node has used since it booted."""
        if is_unified():
            return int((self.folders[0] / "cpu.stat").read_text().split()[1]) / 1e6
        files = (folder / "cpuacct.usage" for folder in self.folders)
        return int(next(file for file in files if file.exists()).read_text()) / 1e9

    def set_cpu_weight(self, factor: int) -> None:
        """When the CPUs are busy, the node gets that many times an ordinary node's share."""
        name, default = ("cpu.weight", 100) if is_unified() else ("cpu.shares", 1024)
        for file in filter(Path.exists, (folder / name for folder in self.folders)):
            file.write_text(str(factor * default))

    def has(self, pid: int) -> bool:
        """Much cheaper than pids(), which reads hundreds of groups."""
        try:
            alive = bool(Path(f"/proc/{pid}/cmdline").read_bytes())  # a zombie still names its group
            return alive and f"/{self.folders[0].name}/" in Path(f"/proc/{pid}/cgroup").read_text()
        except OSError:
            return False

    def freeze(self, state: str) -> None:
        """FROZEN stops every process of the node where it stands, THAWED lets them go on."""
        if is_unified() and self.folders[0].exists():
            (self.folders[0] / "cgroup.freeze").write_text("1" if state == "FROZEN" else "0")
            wait(f"freezer {state}", 10, lambda: self.frozen() == (state == "FROZEN"))
        for folder in self.folders:
            file = folder / "freezer.state"
            if file.exists():
                file.write_text(state)
                wait(f"freezer {state}", 10, partial(_says, file, state))

    def frozen(self) -> bool:
        if is_unified():
            events = self.folders[0] / "cgroup.events"
            return events.exists() and "frozen 1" in events.read_text()
        files = [folder / "freezer.state" for folder in self.folders]
        return any(f.exists() and f.read_text().strip() != "THAWED" for f in files)

    def kill(self) -> None:
        """SIGKILL to every process, until none is left. Frozen ones die only once thawed."""

        def gone() -> bool:
            left = self.pids()
            for pid in left:
                _kill(pid)
            self._thaw_all()
            return not left

        wait("end of the killed node's processes", 30, gone)

    def _thaw_all(self) -> None:
        """Inner groups, too: runc freezes a container for a moment, and may be killed in it."""
        for folder in self.folders:
            for group in _tree(folder) if (folder / "freezer.state").exists() else ():
                with suppress(OSError):  # the group has vanished
                    (group / "freezer.state").write_text("THAWED")

    def remove(self) -> None:
        """Removes the empty groups. A group is busy for a moment after its last process."""
        for folder in self.folders:
            wait(f"removal of {folder}", 10, partial(_removed, folder))


def _tree(folder: Path) -> Iterator[Path]:
    for path, _, _ in os.walk(folder):
        yield Path(path)


def _says(file: Path, word: str) -> bool:
    return file.read_text().strip() == word


def _removed(folder: Path) -> bool:
    try:
        for group in sorted(_tree(folder), key=lambda g: len(g.parts), reverse=True):
            group.rmdir()
    except OSError:
        return False
    return True


def _pids(group: Path) -> list[int]:
    try:
        return [int(word) for word in (group / "cgroup.procs").read_text().split()]
    except OSError:  # the group vanished between listing and reading
        return []


def _kill(pid: int) -> None:
    try:
        os.kill(pid, signal.SIGKILL)
    except ProcessLookupError:
        pass
