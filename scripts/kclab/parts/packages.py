"""Distribution packages that builds need on the machine itself."""

from __future__ import annotations

import re
import shutil
from pathlib import Path
from typing import Sequence

from .step import Step

APT = ("apt-get", "-o", "DPkg::Lock::Timeout=600")  # others install on this machine too


def codename() -> str:
    """The distribution's release name, e.g. bookworm."""
    with open("/etc/os-release", encoding="utf-8") as release:
        found = re.search(r"^VERSION_CODENAME=\"?(\w+)", release.read(), re.MULTILINE)
    return found.group(1) if found else ""


def ensure_command(step: Step, command: str, packages: Sequence[str]) -> None:
    """Install `packages` unless `command` is there already."""
    if shutil.which(command) is None:
        install(step, packages)


def install(step: Step, packages: Sequence[str]) -> None:
    step.env.setdefault("DEBIAN_FRONTEND", "noninteractive")
    step.run((*APT, "update"))
    step.run((*APT, "install", "-y", "--no-install-recommends", *packages))


def source_lines(step: Step) -> list[str]:
    """This distribution's own sources as the machine is configured for, one line each. Sources of
    other vendors stay out: what they offer is not needed, and they may not answer."""
    form = "deb $(REPO_URI) $(RELEASE) $(COMPONENT)"
    listed = step.read(("apt-get", "indextargets", "--format", form, "Created-By: Packages"))
    own = re.compile(rf"deb \S+ {re.escape(codename())}(-updates|-security)? ")
    return sorted({line for line in listed.splitlines() if own.match(line)})


def _download(step: Step, kind: str, suite: str, command: Sequence[str]) -> Path:
    """Returns the directory with the files. apt gets lists of its own, so this host's sources stay as they are."""
    release = f" {codename()} main"
    mirror = next(line for line in source_lines(step) if line.endswith(release)).split()[1]
    apt = step.workspace / f"apt-{suite}"
    (apt / "lists/partial").mkdir(parents=True)
    (apt / "sources.list").write_text(f"{kind} {mirror} {suite} main\n", encoding="utf-8")
    apt_get = ("apt-get", f"-oDir::Etc::SourceList={apt}/sources.list", "-oDir::Etc::SourceParts=-",
               f"-oDir::State::Lists={apt}/lists", f"-oDir::Cache={apt}")
    step.run((*apt_get, "update"))
    step.run((*apt_get, *command), apt)
    return apt


def unpack(step: Step, suite: str, names: Sequence[str], target: Path) -> None:
    """Unpacks packages of another Debian release."""
    for package in _download(step, "deb", suite, ("download", *names)).glob("*.deb"):
        step.run(("dpkg-deb", "--extract", str(package), str(target)))


def original_source(step: Step, name: str) -> Path:
    """Unpacks the sources of a package without Debian's patches, and returns their directory."""
    folder = _download(step, "deb-src", codename(), ("source", "--download-only", name))
    source = step.workspace / name
    source.mkdir()
    (original,) = folder.glob(f"{name}_*.orig.tar.*[z2]")
    step.run(("tar", "-xf", str(original), "--strip-components=1"), source)
    return source
