"""What a new node is installed with: its container runtime, and who answers its names."""

from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from kclab import layers, rootfs
from kclab.parts.versions import PREBUILT
from kclab.settings import KUBERNETES, PACKAGE, REPOSITORY

BUILT = "built"  # the containerd that the lab builds
BARE = "bare"  # none yet: a machine whose packages can be installed from its own disk
# Debian's releases with the containerd that each has: 1.6 and 1.7
RELEASES = {"debian12": "bookworm", "debian13": "trixie"}
RUNTIMES = (BUILT, *RELEASES)

_RESOLVED = "systemd-resolved"
_SSH = ("openssh-server", "sudo", "libfaketime", "keepalived", "haproxy")
# What the nodes' root has, and Debian's standard installation has not.
_NOT_STANDARD = ("curl", "iptables", "ebtables", "conntrack", "socat", "ethtool", "runc", *rootfs.OWN_LIBRARIES)
_RUST_TOOLS = ("sudo-rs", "rust-coreutils")
_SETUP = tuple(REPOSITORY / "scripts/node" / name for name in ("setup-container.sh", "setup-common.sh"))
_LAB = tuple(PACKAGE / "files/usr/local/lib" / name for name in ("lab-modules", "lab-runtime"))


def runtime_for(version: str) -> str:
    """Debian's containerd goes with the prebuilt versions of Kubernetes, as it needs no compiling either."""
    return "debian12" if version in PREBUILT else BUILT


@dataclass(frozen=True)
class System:
    """`runtime` is one of RUNTIMES, or BARE. With `resolved` systemd-resolved answers names on it."""

    runtime: str = runtime_for(KUBERNETES)
    resolved: bool = False
    ssh: bool = False  # sshd, and the user ubuntu with sudo; keepalived and haproxy can be installed
    suite: str = rootfs.SUITE  # the Debian release of its whole root
    rust_tools: bool = False  # sudo-rs and the Rust coreutils; needs ssh and Debian 13
    tools: bool = False  # a BARE one keeps curl, iptables and the like, which Debian 12's standard installation lacks

    def folders(self) -> list[Path]:
        """The read-only layers of its root, the topmost first; those that are missing are built."""
        found = [rootfs.ensure(self.suite)]
        if self == System(BUILT):
            return found
        suite = RELEASES.get(self.runtime, self.suite)
        more = (*(_SSH if self.ssh else ()), *(_RUST_TOOLS if self.suite != rootfs.SUITE else ()))
        if self.runtime == BARE and self.suite == rootfs.SUITE and not self.tools:
            found = _with(found, "standard", _NOT_STANDARD)
            more = (*more, "curl", "iptables")
        found = _with(found, "packages", (suite, "containerd", _RESOLVED, *more))
        if self.ssh:
            found = _with(found, "ssh", ())
        if self.rust_tools:
            found = _with(found, "rust-tools", ())
        if self.runtime in RELEASES:
            found = _with(found, "runtime", (), (*_SETUP, *_LAB))
        return _with(found, "resolved", ()) if self.resolved else found


def machine_folders(more: Sequence[str]) -> list[Path]:
    """The layers of a bare machine with its own kernel (uml.py), the topmost first."""
    packages = _with([rootfs.ensure()], "packages", (rootfs.SUITE, "containerd", "udev", "openssh-server", *more))
    return _with(packages, "machine", ())


def debian_packages() -> Path:
    """A folder with all that an empty Debian 12 would need to become a node."""
    wanted = ("containerd", "iptables", "haproxy", "keepalived", "skopeo", "libcurl4", "curl")
    return layers.ensure("mirror", [rootfs.ensure()], wanted, ()) / "srv/mirror"


def _with(below: list[Path], name: str, words: Sequence[str], files: Sequence[Path] = ()) -> list[Path]:
    return [layers.ensure(name, below, words, files), *below]
