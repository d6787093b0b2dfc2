"""A node's disks: an overlay over the shared root, and real folders where overlays do not do."""

import os
import shutil
from dataclasses import dataclass
from pathlib import Path

from kclab import mounts, warm
from kclab.settings import CACHE, CNI, CONTAINERD, PACKAGE
from kclab.shell import LabError, run
from kclab.systems import BARE, BUILT, System

# Overlay does not stack on overlay, and etcd wants a disk that means it when it says fsync.
_REAL = {
    "containerd": "/var/lib/containerd",
    "kubelet": "/var/lib/kubelet",
    "etcd": "/var/lib/etcd",
}
PROGRAMS = ("kubeadm", "kubectl", "kubelet")
_PREPARE = ("sysinit.target.wants", "lab-prepare.service")
_CONTAINERD = ("multi-user.target.wants", "containerd.service")


@dataclass(frozen=True)
class Layers:
    """Where the parts of a node's file system lie on this machine."""

    lowers: tuple[str, ...]  # folders, the topmost first
    folder: Path

    @property
    def root(self) -> Path:
        return self.folder / "root"

    def paths(self) -> list[str]:
        """Lower, upper, work folder and mount point, in the order boot.sh takes them."""
        upper, work = self.folder / "upper", self.folder / "work"
        return [":".join(self.lowers), *(str(p) for p in (upper, work, self.root))]

    def binds(self) -> list[tuple[Path, str]]:
        return [(self.folder / "disks" / name, point) for name, point in _REAL.items()]


def prepare(folder: Path, name: str, address: str, version: str | None, system: System) -> Layers:
    """Makes the disks of a new node; those of an old one are as it left them."""
    if not (folder / "address").exists():
        mounts.delete(folder)  # half-made ones
        for part in ("upper", "work", "root", *(f"disks/{disk}" for disk in _REAL)):
            (folder / part).mkdir(parents=True)
        lowers = [_programs(folder / "programs", version, system), *system.folders()]
        (folder / "lowers").write_text("".join(f"{lower}\n" for lower in lowers))
        (folder / "runtime").write_text(system.runtime + "\n")
        _furnish(folder / "upper", name, address, system)
        if version:
            (folder / "version").write_text(version + "\n")
            warm.give(version, system.runtime, folder / "disks/containerd")
        # Last, as it says that the disks are complete.
        (folder / "address").write_text(address + "\n")
    # The root it was made with, even if newer nodes are made with another.
    return Layers(tuple((folder / "lowers").read_text().split()), folder)


def _furnish(upper: Path, name: str, address: str, system: System) -> None:
    """Writes what a newly installed machine has: its name, the kubelet's unit, the lab's
    containerd. A bare one gets the last two by its packages."""
    shutil.copytree(PACKAGE / "files", upper, dirs_exist_ok=True)
    if system.resolved:
        (upper / "etc/resolv.conf").unlink()  # it has its own
    _enable(upper, *_PREPARE)
    if system.runtime != BARE:
        shutil.copytree(PACKAGE / "kubelet", upper, dirs_exist_ok=True)
    if system.runtime == BUILT:
        shutil.copytree(PACKAGE / "built", upper, dirs_exist_ok=True)
        _enable(upper, *_CONTAINERD)
    run(["chmod", "-R", "u=rwX,go=rX", str(upper)]).check()  # whatever umask the checkout was made with
    (upper / "etc/hostname").write_text(name + "\n")
    hosts = upper / "etc/hosts"
    if f"{address} {name}\n" not in hosts.read_text():
        hosts.write_text(f"{hosts.read_text()}{address} {name}\n")


def _enable(upper: Path, target: str, unit: str) -> None:
    wants = upper / "etc/systemd/system" / target
    wants.mkdir(parents=True, exist_ok=True)
    link = wants / unit
    link.unlink(missing_ok=True)
    link.symlink_to(f"/usr/lib/systemd/system/{unit}")


def _programs(layer: Path, version: str | None, system: System) -> Path:
    """A read-only layer of hard links into the cache: copies would be 300 MB to write for each node."""
    _link(CACHE / "bin" / CNI, layer / "opt/cni/bin")
    if system.runtime == BUILT:
        _link(CACHE / "bin" / CONTAINERD, layer / "usr/local/bin")
    if version:
        _link(CACHE / "bin" / f"kubernetes-{version}", layer / "usr/bin", PROGRAMS)
    return layer


def has_program(folder: Path, program: Path) -> bool:
    """Whether the node came with that very file in /usr/bin and has not replaced it."""
    linked, own = (folder / layer / "usr/bin" / program.name for layer in ("programs", "upper"))
    return linked.exists() and linked.samefile(program) and not os.path.lexists(own)


def _link(source: Path, target: Path, names: tuple[str, ...] = ()) -> None:
    if not source.is_dir() or not all((source / name).exists() for name in names):
        raise LabError(f"{source} is not built", "scripts/lab parts builds it")
    target.mkdir(parents=True)
    for name in names or os.listdir(source):
        try:
            os.link(source / name, target / name)
        except OSError:  # the cache may be on another file system
            shutil.copy2(source / name, target / name)
