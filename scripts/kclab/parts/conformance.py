"""Kubernetes' conformance suite, and one archive with the images that its specs run.

The suite's own programs are built from Kubernetes' module. The tools that specs call in containers are Debian's.
The NetworkPolicy specs need only agnhost, and are built for the prebuilt Kubernetes.
"""

import os
import tarfile
from pathlib import Path

from . import archive, images, kubernetes, modules, packages, toolchain
from .part import Part
from .step import Step
from .versions import CURRENT, PREBUILT

RECIPE = "1"  # to be raised when what follows packs something else
ARCHIVE = "images/conformance.tar"
SUITE = kubernetes.suite("e2e", CURRENT)
AGNHOST = kubernetes.program(f"{kubernetes.MODULE}/test/images/agnhost", CURRENT)
API_SERVER = kubernetes.program("k8s.io/sample-apiserver", CURRENT)
SETUID = kubernetes.program(f"{kubernetes.MODULE}/test/images/nonewprivs", CURRENT)
POLICY_ARCHIVE = "images/network-policies.tar"
POLICY_SUITE = kubernetes.suite("e2e", PREBUILT[1])
POLICY_AGNHOST = kubernetes.program(f"{kubernetes.MODULE}/test/images/agnhost", PREBUILT[1])
BUSYBOX = images.unpacked_root("busybox-root", "image/busybox-root.tar", ("busybox-static",))
ORIGINAL_BUSYBOX = "image/busybox"
TOOLS = images.unpacked_root(
    "tools-root",
    "image/tools-root.tar",
    ("busybox-static", "bash", "curl", "netcat-openbsd", "bind9-dnsutils", "iproute2", "socat", "netbase", "libc-bin"),
)
# Specs on supplemental groups expect this user and this group in the image.
ACCOUNTS = {
    "etc/passwd": "root:x:0:0::/root:/bin/sh\nuser-defined-in-image:x:1000:1000::/:/bin/sh\n",
    "etc/group": "root:x:0:\nuser-defined-in-image:x:1000:\ngroup-defined-in-image:x:50000:user-defined-in-image\n",
}


def parts() -> list[Part]:
    busybox = Part("busybox", (ORIGINAL_BUSYBOX,), (RECIPE, packages.codename()), _build_busybox)
    needs = (SUITE, AGNHOST, API_SERVER, SETUID, BUSYBOX, busybox, TOOLS)
    return [Part("image-conformance", (ARCHIVE,), (RECIPE,), _pack, needs)]


def policy_parts() -> list[Part]:
    return [Part("image-network-policies", (POLICY_ARCHIVE,), (RECIPE,), _pack_agnhost, (POLICY_SUITE, POLICY_AGNHOST))]


def _build_busybox(step: Step) -> None:
    """Debian's patches make BusyBox's shell hide variables with a dash in their names, which specs expect to see."""
    for tool in ("make", "gcc", "bzip2"):
        packages.ensure_command(step, tool, (tool,))
    source = packages.original_source(step, "busybox")
    step.run(("make", "defconfig"), source)
    step.run(("make", f"-j{os.cpu_count()}", "CONFIG_STATIC=y"), source)
    (source / "busybox").rename(step.output(ORIGINAL_BUSYBOX))


def _layer(step: Step, name: str, files: dict[str, Path], links: dict[str, str], mode: int = 0o755) -> Path:
    layer = step.workspace / f"{name}.tar"
    archive.write_layer(layer, archive.Content(files, links, mode))
    return layer


def _with_applets(step: Step, root: Part, links: dict[str, str]) -> list[Path]:
    """The root, and a layer that does what its packages' scripts would: accounts, and BusyBox for missing commands."""
    base, busybox = step.cache / root.outputs[0], step.workspace / "busybox"
    with tarfile.open(base) as tar:
        present = {Path(name).name for name in tar.getnames() if Path(name).parent.name in ("bin", "sbin")}
        if source := tar.extractfile("./bin/busybox"):
            busybox.write_bytes(source.read())
    busybox.chmod(0o755)
    applets = {f"bin/{name}": "busybox" for name in step.read((str(busybox), "--list")).split() if name not in present}
    files = {path: step.workspace / Path(path).name for path in ACCOUNTS}
    for path, text in ACCOUNTS.items():
        files[path].write_text(text, encoding="utf-8")
    return [base, _layer(step, root.name, files, applets | {"usr/bin/env": "/bin/busybox"} | links)]


def _tags(step: Step, suite: Part, name: str) -> list[str]:
    listed = step.read((str(step.cache / suite.outputs[0]), "--list-images")).split()
    return sorted({tag for tag in listed if tag.startswith(f"registry.k8s.io/e2e-test-images/{name}:")})


def _pack_agnhost(step: Step) -> None:
    layer = _layer(step, "agnhost", {"agnhost": step.cache / POLICY_AGNHOST.outputs[0]}, {})
    image = archive.Image(_tags(step, POLICY_SUITE, "agnhost"), [layer], ["/agnhost"], ["pause"])
    archive.write_images(step.output(POLICY_ARCHIVE), [image])


def _pack(step: Step) -> None:
    sources = modules.fetch(step, toolchain.provide(step), kubernetes.MODULE, CURRENT).folder / "test/images"

    def image(name: str, layers: list[Path], entrypoint: list[str], command: list[str]) -> archive.Image:
        return archive.Image(_tags(step, SUITE, name), layers, entrypoint, command)

    tools = _with_applets(step, TOOLS, {"bin/sh": "bash", "bin/nc": "nc.openbsd"})
    own = {name: sources / "agnhost/porter" / name for name in ("localhost.crt", "localhost.key")}
    own |= {"agnhost": step.cache / AGNHOST.outputs[0]}
    agnhost = [*tools, _layer(step, "agnhost", own, {"agnhost-2": "agnhost"})]
    server = _layer(step, "server", {"sample-apiserver": step.cache / API_SERVER.outputs[0]}, {})
    setuid = _layer(step, "setuid", {"nonewprivs": step.cache / SETUID.outputs[0]}, {}, 0o4755)
    busybox = _layer(step, "original-busybox", {"bin/busybox": step.cache / ORIGINAL_BUSYBOX}, {})
    packed = [
        image("nonewprivs", [setuid], [], ["/nonewprivs"]),
        image("agnhost", agnhost, ["/agnhost"], ["pause"]),
        image("busybox", [*_with_applets(step, BUSYBOX, {}), busybox], [], ["sh"]),
        image("glibc-dns-testing", tools, [], ["bash"]),
        image("sample-apiserver", [server], ["/sample-apiserver"], []),
        image("nginx", agnhost, [], ["/agnhost", "test-webserver"]),  # the specs only need a server that keeps running
    ]
    for name in ("kitten", "nautilus"):
        pages = _layer(step, name, {path.name: path for path in (sources / name / "html").iterdir()}, {})
        packed.append(image(name, [*agnhost, pages], ["/agnhost"], ["test-webserver"]))
    archive.write_images(step.output(ARCHIVE), packed)
