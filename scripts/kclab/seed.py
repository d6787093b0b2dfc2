"""Putting a Kubernetes version into a node: what its packages and a registry would bring."""

import json
import re
import tarfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from kclab import disks, warm
from kclab.node import Node
from kclab.parts.chosen import ETCD_STEP
from kclab.parts.images import etcd_archive
from kclab.settings import CACHE, PACKAGE
from kclab.shell import LabError
from kclab.systems import BUILT

_CONFIG = "etc/containerd/config.toml"
_SANDBOX = re.compile(r"""^\s*sandbox(?:_image)? = ['"](.+)['"]""", re.MULTILINE)


def seed(node: Node, version: str) -> None:
    """Puts programs and images of the version into the node. An old kubelet runs on."""
    bring_programs(node, version)
    if not warm.has(version, node.runtime, node.disk("containerd")):
        bring_images(node, version)
    _keep(node, version)


def bring_programs(node: Node, version: str) -> None:
    """Only the version's programs: a node whose images come another way."""
    if node.runtime == BUILT:
        _pin_sandbox(node, warm.images(version))
    with ThreadPoolExecutor() as pool:
        for each in [pool.submit(_program, node, version, name) for name in disks.PROGRAMS]:
            each.result()
    # The distributions' users have it running as well, failing every ten seconds until there is a cluster.
    now = [] if node.runtime == BUILT else ["--now"]
    node.exec(["systemctl", "enable", "--quiet", *now, "kubelet"]).check()


def bring_images(node: Node, version: str) -> None:
    """Only the version's images, as before an upgrade: the programs stay as they are."""
    archives = warm.images(version)
    with ThreadPoolExecutor() as pool:
        for each in [pool.submit(_import, node, archive) for archive in archives]:
            each.result()
    if node.runtime != BUILT:
        bring_sandbox(node, version)


def bring_image(node: Node, version: str, name: str) -> None:
    """One of them, such as "etcd"."""
    _import(node, CACHE / "images" / version / f"{name}.tar")


def bring_etcd_step(node: Node) -> None:
    """The etcd that several control planes pass through on their way to the current version."""
    _import(node, CACHE / etcd_archive(ETCD_STEP))


def bring_archive(node: Node, archive: Path) -> None:
    _import(node, archive)


def bring_sandbox(node: Node, version: str) -> None:
    """A registry would also have the older one that the distribution's runtime is configured for."""
    wanted = sandbox(node)
    if wanted not in _named_images(node):
        node.exec(["ctr", "-n", "k8s.io", "images", "tag", _pause(warm.images(version)), wanted]).check()


def use_own_sandbox(node: Node, version: str) -> None:
    """Configures the distribution's runtime for the version's pause image, as preflight advises."""
    old, new = sandbox(node), _pause(warm.images(version))
    if old != new:
        node.push(node.read(f"/{_CONFIG}").replace(old.encode(), new.encode()), f"/{_CONFIG}")
        node.exec(["systemctl", "restart", "containerd"]).check()


def sandbox(node: Node) -> str:
    """The image that the node's runtime begins every pod with, as it is configured."""
    dumped = node.exec(["containerd", "config", "dump"]).check().out
    if found := _SANDBOX.search(dumped):
        return found[1]
    raise LabError(f"the runtime of {node.name} tells no sandbox image")


def tags(archive: Path) -> list[str]:
    """The names under which the archive's image will be known."""
    with tarfile.open(archive) as tar:
        manifest = tar.extractfile("manifest.json")
        if manifest is None:
            raise LabError(f"{archive} is no image archive")
        return [tag for image in json.load(manifest) for tag in image["RepoTags"]]


def _program(node: Node, version: str, name: str) -> None:
    program = CACHE / "bin" / f"kubernetes-{version}" / name
    if not program.exists():
        raise LabError(f"{program} is not built", "scripts/lab parts all")
    if not disks.has_program(node.folder, program):
        node.push(program, f"/usr/bin/{name}", "0755")


def _import(node: Node, archive: Path) -> None:
    local = ["--local"] if node.runtime == BUILT else []  # half the CPU time; the default before containerd 2
    node.exec(["ctr", "-n", "k8s.io", "images", "import", *local, "-"], archive, timeout=300).check()


def _pause(archives: list[Path]) -> str:
    pause = next((tag for a in archives for tag in tags(a) if "/pause:" in tag), None)
    if pause is None:
        raise LabError("none of the archives is the pause image")
    return pause


def _pin_sandbox(node: Node, archives: list[Path]) -> None:
    """Tells containerd which pause image is this version's; it must never collect that one."""
    wanted = (PACKAGE / "built" / _CONFIG).read_text().replace("@sandbox@", _pause(archives)).encode()
    if node.read(f"/{_CONFIG}") != wanted:
        node.push(wanted, f"/{_CONFIG}")
        node.exec(["systemctl", "restart", "containerd"]).check()


def _keep(node: Node, version: str) -> None:
    """Keeps the images for the next node, if nothing else is in the store and none came warm."""
    disk = node.disk("containerd")
    ours = {tag for archive in warm.images(version) for tag in tags(archive)}
    if node.runtime != BUILT:
        ours.add(sandbox(node))
    if warm.marked(disk) or _named_images(node) - ours:
        return
    if node.exec(["ctr", "-n", "k8s.io", "containers", "ls", "-q"]).check().out.strip():
        return
    node.exec(["systemctl", "stop", "containerd"]).check()
    warm.keep(version, node.runtime, disk)
    node.exec(["systemctl", "start", "containerd"]).check()


def _named_images(node: Node) -> set[str]:
    """Images in the node, without the names that containerd makes of their digests."""
    listed = node.exec(["ctr", "-n", "k8s.io", "images", "ls", "-q"]).check().out.split()
    return {name for name in listed if "sha256:" not in name}
