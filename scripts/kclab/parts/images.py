"""The images of a control plane, each one packed around a binary that is already in the cache."""

from __future__ import annotations

from dataclasses import dataclass, field
from pathlib import Path

from . import archive, kube_router, kubernetes, others, packages, prebuilt
from .part import Part
from .step import Step, StepFailed
from .versions import CURRENT, DOWNLOADED, ETCD_OF, ETCD_STEP, ETCDS_ON_PATH, KUBE_ROUTER, PREBUILT

RECIPE = "1"  # to be raised when what follows packs something else
PAUSE_SOURCE = Path(__file__).with_name("pause.c")
PAUSE = "image/pause"
WEB_SOURCE = Path(__file__).with_name("web.c")
WEB = "image/web"
WEB_ARCHIVE = "images/web.tar"
WEB_TAG = "kclab.local/web:1"
CLIENT_ARCHIVE = "images/client.tar"
CLIENT_TAG = "kclab.local/client:1"
METRICS_ARCHIVE = "images/metrics-server.tar"
METRICS_TAG = "kclab.local/metrics-server:1"
FIREWALL_ARCHIVE = "images/kube-router.tar"
FIREWALL_TAG = f"docker.io/cloudnativelabs/kube-router:v{KUBE_ROUTER}"
PROXY_ROOT = "image/proxy-root.tar"

# What kube-proxy runs. The links stand for what update-alternatives does in a full system: the
# nftables flavour, as on the nodes, since rules of both flavours side by side contradict.
PROXY_PACKAGES = ("iptables", "nftables")
PROXY_LINKS = {f"usr/sbin/{name}": "xtables-nft-multi"
               for family in ("iptables", "ip6tables")
               for name in (family, f"{family}-save", f"{family}-restore")}
PROXY_UNUSED = ("/usr/share/doc/*", "/usr/share/man/*", "/usr/lib/*/gconv/*")


@dataclass(frozen=True)
class Image:
    """`name` is the last part of the image's reference, `binary` lies below the cache."""

    name: str
    binary: str
    needs: tuple[Part, ...]
    inside: str = "usr/local/bin"
    base: tuple[str, ...] = ()
    links: dict[str, str] = field(default_factory=dict)
    loader: bool = False  # the binary needs the C loader, and no base has it


def pause() -> Part:
    return _program("pause", PAUSE, PAUSE_SOURCE)


def _program(name: str, output: str, source: Path) -> Part:
    """A small program of the lab's own, linked to nothing."""
    def build(step: Step) -> None:
        packages.ensure_command(step, "cc", ("gcc", "libc6-dev"))
        target = str(step.output(output))
        step.run(("cc", "-static", "-Os", "-s", "-Wall", "-o", target, str(source)))

    return Part(name, (output,), (RECIPE, source.read_text(encoding="utf-8")), build)


def web() -> Part:
    """A web server for pods, which says who it is and whom it sees; of no Kubernetes version."""
    return _alone("web", _program("web", WEB, WEB_SOURCE), WEB_ARCHIVE, WEB_TAG)


def client() -> Part:
    """For its admission webhook."""
    return _alone("client", kubernetes.client(CURRENT), CLIENT_ARCHIVE, CLIENT_TAG)


def metrics_server() -> Part:
    return _alone("metrics-server", others.metrics_server(), METRICS_ARCHIVE, METRICS_TAG)


def firewall() -> Part:
    """kube-router, with the tools that it and templates/start-firewall.sh run."""
    program, inside = kube_router.program(), "usr/local/bin/kube-router"
    root = unpacked_root("firewall-root", "image/firewall-root.tar", (*PROXY_PACKAGES, "ipset", "bash", "coreutils"))

    def build(step: Step) -> None:
        layer = step.workspace / "layer.tar"
        archive.write_layer(layer, archive.Content({inside: step.cache / program.outputs[0]}, PROXY_LINKS))
        layers = [step.cache / root.outputs[0], layer]
        archive.write_image(step.output(FIREWALL_ARCHIVE), FIREWALL_TAG, layers, [f"/{inside}"])

    return Part("image-kube-router", (FIREWALL_ARCHIVE,), (RECIPE, FIREWALL_TAG, *archive.GO), build, (program, root))


def etcd_archive(tag: str) -> str:
    """Of an etcd that upgrades pass through."""
    return f"images/etcd-{tag}.tar"


def etcd_step() -> Part:
    """It belongs to no Kubernetes version, so no node comes with it."""
    return _etcd(ETCD_STEP, etcd_archive(ETCD_STEP))


def etcds_on_path() -> list[Part]:
    return [_etcd(tag, etcd_archive(tag), server) for tag, server in ETCDS_ON_PATH.items()]


def _etcd(version: str, output: str, server: str = "") -> Part:
    reference = f"registry.k8s.io/etcd:{version}-0"
    return _alone(f"etcd-{version}", others.etcd_server(server or version), output, reference, "usr/local/bin/etcd")


def _alone(name: str, program: Part, output: str, reference: str, path: str = "") -> Part:
    """An image with nothing but that program, at `path` or else at /NAME."""
    inside = path or name

    def build(step: Step) -> None:
        layer = step.workspace / "layer.tar"
        archive.write_layer(layer, archive.Content({inside: step.cache / program.outputs[0]}))
        archive.write_image(step.output(output), reference, [layer], [f"/{inside}"])

    return Part(f"image-{name}", (output,), (RECIPE,), build, (program,))


def proxy_root() -> Part:
    return unpacked_root("proxy-root", PROXY_ROOT, PROXY_PACKAGES)


def unpacked_root(name: str, output: str, included: tuple[str, ...]) -> Part:
    """A tiny root of the machine's own distribution: packages unpacked, nothing configured."""

    def build(step: Step) -> None:
        packages.ensure_command(step, "mmdebstrap", ("mmdebstrap",))
        step.env["SOURCE_DATE_EPOCH"] = "0"  # unpacking again gives the same layer
        sources = step.workspace / "sources.list"
        sources.write_text("\n".join(packages.source_lines(step)) + "\n", encoding="utf-8")
        without = [f"--dpkgopt=path-exclude={pattern}" for pattern in PROXY_UNUSED]
        step.run(("mmdebstrap", "--variant=extract", "--skip=output/dev", *without,
                  f"--include={','.join(included)}", packages.codename(),
                  str(step.output(output)), str(sources)))

    return Part(name, (output,), (RECIPE, packages.codename(), *included, *PROXY_UNUSED, "times=0"), build)


def of(version: str) -> list[Part]:
    """All images that kubeadm of this version asks for."""
    found = [_part(version, image) for image in _images(version)]
    if version == PREBUILT[0]:  # kcluster asks for the etcd that a minor's later patches have
        found.append(_etcd(ETCD_OF[PREBUILT[1]], f"images/{version}/later-etcd.tar"))
    return found


def _images(version: str) -> list[Image]:
    binaries, commands = kubernetes.folder(version), kubernetes.commands(version)
    plain = ("kube-apiserver", "kube-controller-manager", "kube-scheduler")
    etcd, coredns = others.etcd_server(ETCD_OF[version]), others.coredns()
    return [
        *(Image(name, f"{binaries}/{name}", (commands,), loader=version in DOWNLOADED) for name in plain),
        Image("kube-proxy", f"{binaries}/kube-proxy", (commands, proxy_root()),
              base=(PROXY_ROOT,), links=PROXY_LINKS),
        Image("coredns", coredns.outputs[0], (coredns,)),
        Image("etcd", etcd.outputs[0], (etcd,)),
        Image("pause", PAUSE, (pause(),), inside=""),
    ]


def _part(version: str, image: Image) -> Part:
    output = f"images/{version}/{image.name}.tar"
    inside = str(Path(image.inside) / image.name)

    def build(step: Step) -> None:
        layer = step.workspace / "layer.tar"
        files = {inside: step.cache / image.binary}
        if image.loader:
            files[str(prebuilt.LOADER.relative_to("/"))] = prebuilt.LOADER
        archive.write_layer(layer, archive.Content(files, image.links))
        layers = [*(step.cache / base for base in image.base), layer]
        reference = tag(step, version, image.name)
        if image.name == "etcd" and not reference.endswith(f":{ETCD_OF[version]}-0"):
            raise StepFailed(f"{reference} would hold etcd {ETCD_OF[version]}; correct ETCD_OF in versions.py")
        archive.write_image(step.output(output), reference, layers, [f"/{inside}"])

    return Part(f"image-{version}-{image.name}", (output,), (RECIPE, str(image.links), *archive.GO), build,
                (kubernetes.kubeadm(version), *image.needs))


def tag(step: Step, version: str, name: str) -> str:
    """The reference under which kubeadm asks for the image. With the version given it answers
    without looking anything up outside."""
    kubeadm = step.cache / kubernetes.folder(version) / "kubeadm"
    listed = step.read((str(kubeadm), "config", "images", "list", "--kubernetes-version", version))
    for reference in listed.split():
        if reference.rsplit("/", 1)[-1].split(":", 1)[0] == name:
            return reference
    raise StepFailed(f"kubeadm {version} asks for no image {name}; it lists:\n{listed}")
