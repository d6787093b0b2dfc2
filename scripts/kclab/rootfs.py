"""The root file system all nodes share read-only: a small Debian with what Kubernetes needs."""

import hashlib
from pathlib import Path

from kclab import mounts
from kclab.locks import turn
from kclab.progress import activity
from kclab.settings import CACHE
from kclab.shell import LabError, run, say

ROOTS = CACHE / "root"
TRIES = 3  # of what needs the package servers
LIMIT = 1800  # s, each

SUITE = "bookworm"
PACKAGES = (
    # what boots, and what the kubelet, kube-proxy and the CNI plugins call
    "systemd systemd-sysv dbus runc iptables nftables ebtables conntrack socat ethtool iproute2 "
    "kmod mount util-linux ca-certificates procps "
    # for hands and tests
    "curl iputils-ping less"
).split()
# what a kcluster that was built on this machine is linked to; other releases get only the packaged one
LIBRARIES = "libcurl4 libfmt9 libgrpc++1.51 libprotobuf-lite32 libspdlog1.10 libssl3 libsystemd0 libyaml-cpp0.7".split()
OWN_LIBRARIES = [name for name in LIBRARIES if name not in ("libssl3", "libsystemd0")]  # no system needs these
# Nodes are many and short-lived: no manuals, and no timers that wake them.
OPTIONS = (
    '--dpkgopt=path-exclude=/usr/share/man/*',
    '--dpkgopt=path-exclude=/usr/share/doc/*',
    '--dpkgopt=path-exclude=/usr/share/locale/*',
    '--aptopt=Acquire::Retries "3"',
)
# mmdebstrap leaves the builder's resolver and name in; the node gets its own.
CUSTOM = (
    'rm -f "$1/etc/resolv.conf" "$1/etc/hostname"',
    'chroot "$1" systemctl mask apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer '
    'e2scrub_all.timer fstrim.timer console-getty.service getty@.service systemd-timesyncd.service',
)


def _packages(suite: str) -> list[str]:
    return [*PACKAGES, *LIBRARIES] if suite == SUITE else PACKAGES


def recipe(suite: str = SUITE) -> str:
    """Twelve hex digits that change whenever the root would."""
    text = "\n".join((suite, *_packages(suite), *OPTIONS, *CUSTOM))
    return hashlib.sha256(text.encode()).hexdigest()[:12]


def ensure(suite: str = SUITE) -> Path:
    """The root's folder, built if it is not in the cache yet (about a minute)."""
    folder = ROOTS / f"{suite}-{recipe(suite)}"
    with turn(ROOTS):  # nodes start and stop meanwhile
        if not folder.exists():
            _build(folder, suite)
    return folder


def _build(folder: Path, suite: str) -> None:
    """Builds beside and renames: a half-built root never has the final name."""
    say(f"building the nodes' root file system ({suite})")
    part = folder.with_name(f".{folder.name}")
    hooks = [f"--customize-hook={line}" for line in CUSTOM]
    argv = ["unshare", "--mount", "mmdebstrap", "--mode=root", "--variant=minbase", f"--include={','.join(_packages(suite))}",
            *OPTIONS, *hooks, suite, str(part)]
    for left in reversed(range(TRIES)):
        mounts.delete(part, within=CACHE)  # a killed run may even have left mounts in it
        with activity("root file system (about 60 s)"):
            done = run(argv, timeout=LIMIT)
        if done.ok:
            part.rename(folder)
            return
        if left:
            say(f"mmdebstrap: exit {done.code}, tried again: {done.err.strip()[-300:]}")
    raise LabError(f"mmdebstrap: {done.err[-1500:]}", "see that the distribution's package servers are reachable")
