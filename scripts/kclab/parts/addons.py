"""The images and published manifests of the add-ons that examples/cka.yaml installs."""

import shutil
from pathlib import Path

from . import archive, images, modules, others, prebuilt, toolchain
from .part import Part
from .step import Step
from .versions import BUSYBOX, GATEWAY_API, LOCAL_PATH, METALLB, METRICS_SERVER, TRAEFIK

RECIPE = "1"  # raise it when the code below builds something else
IMAGES = "images/addons"
MANIFESTS = "manifests"  # below it, each file has the path of its URL at raw.githubusercontent.com
_METALLB, _LOCAL_PATH = "go.universe.tf/metallb", "github.com/rancher/local-path-provisioner"
_GATEWAY_KINDS = "gatewayclasses gateways httproutes grpcroutes tlsroutes referencegrants backendtlspolicies".split()


def _image(reference: str, program: Part, source: str, inside: str, base: Part | None = None) -> Part:
    name = reference.rpartition("/")[2].partition(":")[0]
    output = f"{IMAGES}/{name}.tar"

    def build(step: Step) -> None:
        layer = step.workspace / "layer.tar"
        archive.write_layer(layer, archive.Content({inside: step.cache / source}))
        below = [step.cache / base.outputs[0]] if base else []
        archive.write_image(step.output(output), reference, [*below, layer], [f"/{inside}"])

    return Part(f"image-addon-{name}", (output,), (RECIPE, reference), build, (program, *([base] if base else [])))


def _busybox() -> Part:
    root, output = (
        images.unpacked_root("busybox-root", "image/busybox-root.tar", ("busybox-static",)),
        f"{IMAGES}/busybox.tar",
    )

    def build(step: Step) -> None:
        layer = step.workspace / "layer.tar"
        links = {f"bin/{name}": "busybox" for name in ("sh", "mkdir", "rm", "cat", "sleep", "httpd")}
        archive.write_layer(layer, archive.Content({}, links))
        layers = [step.cache / root.outputs[0], layer]
        archive.write_image(step.output(output), f"docker.io/library/busybox:{BUSYBOX}", layers, [])

    return Part("image-addon-busybox", (output,), (RECIPE, BUSYBOX), build, (root,))


def _traefik() -> Part:
    output = f"bin/traefik-{TRAEFIK}/traefik"

    def build(step: Step) -> None:
        shutil.copy(prebuilt.install(step, [f"traefik=={TRAEFIK}"]) / "bin/traefik", step.output(output))

    return Part("traefik", (output,), (RECIPE, TRAEFIK), build)


def _manifests(module: str, version: str, repository: str, paths: list[str]) -> Part:
    outputs = {path: f"{MANIFESTS}/{repository}/v{version}/{path}" for path in paths}

    def build(step: Step) -> None:
        folder = modules.fetch(step, toolchain.provide(step), module, f"v{version}").folder
        for path, output in outputs.items():
            shutil.copyfile(folder / path, step.output(output))

    return Part(f"manifests-{Path(repository).name}", tuple(outputs.values()), (RECIPE,), build)


def _metrics_server() -> Part:
    program = others.metrics_server()
    reference = f"registry.k8s.io/metrics-server/metrics-server:v{METRICS_SERVER}"
    return _image(reference, program, program.outputs[0], "metrics-server")


def by_name() -> list[Part]:
    """What the three add-ons need that a file chooses by their names."""
    provisioner = "local-path-provisioner"
    commands = {"controller": f"{_METALLB}/controller", "speaker": f"{_METALLB}/speaker", provisioner: _LOCAL_PATH}
    # Compiling Kubernetes' client takes most of the time. So all three get MetalLB's version of it, unoptimized.
    programs = others.part(
        others.Source(
            f"local-path-{LOCAL_PATH}-metallb-{METALLB}",
            {_LOCAL_PATH: f"v{LOCAL_PATH}", _METALLB: f"v{METALLB}"},
            commands,
            (f"{modules.NO_DEBUG} -N -l", "-ldflags=-s -w"),
        )
    )
    built = dict(zip(commands, programs.outputs, strict=True))
    return [
        _metrics_server(),
        *(
            _image(f"quay.io/metallb/{name}:v{METALLB}", programs, built[name], name)
            for name in ("controller", "speaker")
        ),
        _image(
            f"docker.io/rancher/{provisioner}:v{LOCAL_PATH}", programs, built[provisioner], f"usr/bin/{provisioner}"
        ),
        _busybox(),
        _manifests(_METALLB, METALLB, "metallb/metallb", ["config/manifests/metallb-native.yaml"]),
        _manifests(_LOCAL_PATH, LOCAL_PATH, f"rancher/{provisioner}", ["deploy/local-path-storage.yaml"]),
    ]


def parts() -> list[Part]:
    traefik = _traefik()
    definitions = [f"config/crd/standard/gateway.networking.k8s.io_{kind}.yaml" for kind in _GATEWAY_KINDS]
    return [
        *by_name(),
        _image(
            f"docker.io/library/traefik:v{TRAEFIK}", traefik, traefik.outputs[0], "usr/bin/traefik", images.proxy_root()
        ),
        _manifests("sigs.k8s.io/gateway-api", GATEWAY_API, "kubernetes-sigs/gateway-api", definitions),
    ]
