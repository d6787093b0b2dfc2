"""What this machine needs before it can carry a lab: packages, kcluster, the parts."""

import shutil
from collections.abc import Sequence
from contextlib import ExitStack

from kclab.jobs import Job, build_parts, build_preset
from kclab.parts.packages import APT
from kclab.progress import activity
from kclab.settings import CACHE, REPOSITORY
from kclab.shell import run, say
from kclab.systems import System

PACKAGES = ("mmdebstrap", "debian-archive-keyring", "systemd-container", "iproute2", "procps", "kmod")
# Their packages start a service on the host; the lab runs its own.
_SERVERS = ("haproxy", "docker-registry", "iperf3")
_SETUP_BUILD = REPOSITORY / "scripts/setup-build"
_LOGS = CACHE / "log"


def prepare() -> None:
    """Installs what is missing of the packages nodes are run with."""
    provide(PACKAGES)


def provide(packages: Sequence[str]) -> None:
    """Installs those of the distribution's packages that are missing."""
    if missing := [name for name in packages if not _installed(name)]:
        say(f"installing {' '.join(missing)}")
        install = [*APT, "install", "--yes", "--no-install-recommends", *missing]
        with activity(f"installing {len(missing)} packages"):
            run([*APT, "update"])  # another vendor's broken source must not stop the installation
            run(["env", "DEBIAN_FRONTEND=noninteractive", *install]).check()
        for name in missing:
            if name in _SERVERS and shutil.which("systemctl"):
                run(["systemctl", "disable", name])
                run(["systemctl", "stop", name])


def _installed(package: str) -> bool:
    status = run(["dpkg-query", "--show", "--showformat=${db:Status-Status}", package])
    return status.ok and status.out == "installed"


def build(kcluster: bool, groups: list[str], system: System) -> None:
    """Builds the parts, kcluster and the nodes' root side by side; all take long only the first time."""
    with ExitStack() as jobs:  # after a failure or Ctrl-C, the others stop
        if kcluster:
            # Before the parts: both install packages, and only one can at a time.
            jobs.enter_context(Job("installing the build tools", [str(_SETUP_BUILD), "--lab"], _LOGS / "setup-build.log")).check()
        say(f"building what is missing; the logs are in {_LOGS}")
        parts = jobs.enter_context(build_parts(groups, _LOGS))
        # The compilers fill every gap that downloads leave.
        program = jobs.enter_context(build_preset("fast", _LOGS, 19, "kcluster")) if kcluster else None
        system.folders()
        parts.check()
        if program:
            program.check()
