"""Kubernetes as conda-forge builds it: an older version, in seconds instead of half an hour."""

import shutil
from pathlib import Path

from .part import Part
from .step import Step, StepFailed
from .versions import COMMANDS, CURRENT

RECIPE = "1"  # raise it when the code below installs something else
PACKAGES = ("kubernetes-server", "kubernetes-node", "kubernetes-client")
# These programs are position-independent, so even an image with nothing else needs the C loader.
LOADER = Path("/lib64/ld-linux-x86-64.so.2")


def available() -> bool:
    return bool(shutil.which("micromamba")) and LOADER.exists()


def install(step: Step, wanted: list[str]) -> Path:
    """The folder with those packages of conda-forge, without what they depend on."""
    prefix = step.workspace / "conda"
    channel = ("--override-channels", "--channel", "conda-forge")
    step.run(("micromamba", "create", "--yes", "--no-deps", *channel, "--prefix", str(prefix), *wanted))
    return prefix


def commands(version: str, folder: str) -> Part:
    """kubeadm is the first output."""
    outputs = {name: f"{folder}/{name}" for name in ("kubeadm", *COMMANDS)}

    def build(step: Step) -> None:
        if not available():
            raise StepFailed(f"Kubernetes {version} needs micromamba on amd64; {CURRENT} is built without it")
        prefix = install(step, [f"{name}=={version.removeprefix('v')}" for name in PACKAGES])
        for name, output in outputs.items():
            shutil.copyfile(prefix / "bin" / name, step.output(output))
            step.output(output).chmod(0o755)

    return Part(f"kubernetes-{version}", tuple(outputs.values()), (RECIPE, version), build)
