"""A node with its own kernel, clock, modules and cgroup v2: a bare Debian 12 on User-Mode Linux.

System calls cost about ten times as much as on the host, so it is for occasional checks.
"""

import shlex
import shutil
import subprocess
from collections.abc import Sequence
from pathlib import Path

from kclab import host, mounts, network, systems
from kclab.node import Node
from kclab.parts import kernel
from kclab.settings import CACHE, CNI, GATEWAY, PREFIX
from kclab.shell import LabError, run, wait

DISK = "40G"  # sparse; preflight asks for 32 GB
_SSH = (
    "BatchMode=yes",
    "StrictHostKeyChecking=no",
    "UserKnownHostsFile=/dev/null",
    "LogLevel=ERROR",
    "ConnectTimeout=60",
)


class Machine(Node):
    """Commands reach it by ssh from the lab's switch. Its lab removes it like any other node."""

    memory = "3000M"
    packages: Sequence[str] = ()  # that apt can install there, besides containerd
    copied: Sequence[Path] = ()  # files and directories of the host, which it gets under the same paths

    def boot(self) -> None:
        """Starts the machine, on a new disk if it has none, and waits until it has booted."""
        if not (self.folder / "disk").exists():
            self._install()
        self.clear()
        network.switch_up(self.switch)
        network.plug_tap(self.switch, self.address)
        self.groups.make()
        self._kernel = self._start_kernel()
        wait(f"boot of {self.name}", 60, self._booted, 0.5)

    def reboot(self) -> None:
        """Powers off and on again: User-Mode Linux loses its network device in a reboot of its own."""
        self.exec(["systemctl", "poweroff"])
        wait(f"poweroff of {self.name}", 60, lambda: self._kernel.poll() is not None, 0.5)
        self.boot()

    def command(self, argv: Sequence[str]) -> list[str]:
        ssh = ["ssh", "-F", "none", "-i", str(self.folder / "key"), *(f"-o{option}" for option in _SSH)]
        return ["ip", "netns", "exec", self.switch, *ssh, f"root@{self.address}", shlex.join(argv)]

    def _booted(self) -> bool:
        if self._kernel.poll() is not None:
            console = (self.folder / "console.log").read_text(errors="replace")
            raise LabError(f"the kernel of {self.name} exited:\n{console[-2000:]}")
        return self.exec(["systemctl", "is-active", "--quiet", "multi-user.target"]).ok

    def _start_kernel(self) -> subprocess.Popen[bytes]:
        enter = "".join(f"echo $$ >{shlex.quote(str(group))}/cgroup.procs; " for group in self.groups.for_boot())
        argv = [
            *("sh", "-ec", enter + 'exec "$@"', "sh", "ip", "netns", "exec", self.switch, "env", "TMPDIR=/dev/shm"),
            *(str(CACHE / kernel.PROGRAM), "uml_dir=.", f"mem={self.memory}", "ncpus=2", "seccomp=on"),
            *("ubda=disk", "root=/dev/ubda", "rw", "con=null", "con0=null,fd:2"),
            f"vec0:transport=tap,ifname={network.port(self.address)},depth=128,gro=1,mac=52:54:00:00:00:01",
        ]
        with (self.folder / "console.log").open("ab") as console:
            return subprocess.Popen(
                argv, cwd=self.folder, stdin=subprocess.DEVNULL, stdout=console, stderr=console, start_new_session=True
            )

    def _install(self) -> None:
        host.provide(("openssh-client", "e2fsprogs"))
        own, merged = self.folder / "own", self.folder / "root"
        merged.mkdir(parents=True)
        (self.folder / "runtime").write_text(systems.BARE + "\n")
        run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", str(self.folder / "key")]).check()
        self._write_own_files(own)
        layers = ":".join(map(str, (own, *systems.machine_folders(self.packages))))
        script = 'mount -t overlay -o "lowerdir=$1" kcluster-lab "$2"; mke2fs -q -t ext4 -d "$2" "$3" "$4"'
        run(
            ["unshare", "--mount", "sh", "-ec", script, "sh", layers, str(merged), str(self.folder / "disk"), DISK]
        ).check()
        mounts.delete(own)

    def _write_own_files(self, root: Path) -> None:
        files = {
            "etc/hostname": f"{self.name}\n",
            "etc/hosts": f"127.0.0.1 localhost\n{self.address} {self.name}\n",
            "etc/resolv.conf": f"nameserver {GATEWAY}\n",
            "etc/machine-id": "",
            "etc/systemd/network/lab.network": (
                f"[Match]\nName=vec0\n[Network]\nAddress={self.address}/{PREFIX}\nGateway={GATEWAY}\n"
            ),
            "root/.ssh/authorized_keys": (self.folder / "key.pub").read_text(),
        }
        for name, text in files.items():
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            (root / name).write_text(text)
        shutil.copytree(CACHE / "bin" / CNI, root / "opt/cni/bin")
        shutil.unpack_archive(CACHE / kernel.MODULES, root / "usr/lib/modules")
        for path in self.copied:
            run(["env", "-C", "/", "cp", "--archive", "--parents", str(path.relative_to("/")), str(root)]).check()
