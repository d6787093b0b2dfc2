"""Writing container images as docker-archive tars, the form that `ctr images import` reads."""

from __future__ import annotations

import hashlib
import io
import json
import tarfile
from dataclasses import dataclass, field
from pathlib import Path
from typing import IO

# All times are zero, so that the same content gives the same image id.
EPOCH = "1970-01-01T00:00:00Z"
PATH = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
# Dozens of Go programs share two cores: spare them idle threads and most garbage collections.
GO = ("GOMAXPROCS=1", "GOGC=300")


@dataclass(frozen=True)
class Content:
    """One layer's content: files by their path in the image, and symbolic links."""

    files: dict[str, Path]
    links: dict[str, str] = field(default_factory=dict)
    mode: int = 0o755  # of the files


def write_layer(target: Path, content: Content) -> None:
    with tarfile.open(target, "w", format=tarfile.GNU_FORMAT) as layer:
        for folder in _folders(content):
            layer.addfile(_entry(folder, tarfile.DIRTYPE, 0o1777 if folder == "tmp" else 0o755))
        for name, path in content.files.items():
            with open(path, "rb") as file:
                entry = _entry(name, tarfile.REGTYPE, content.mode)
                entry.size = path.stat().st_size
                layer.addfile(entry, file)
        for name, to in content.links.items():
            entry = _entry(name, tarfile.SYMTYPE, 0o777)
            entry.linkname = to
            layer.addfile(entry)


def _folders(content: Content) -> list[str]:
    """Every folder above a file, parents first, and the /tmp that programs expect."""
    names = [*content.files, *content.links]
    parents = {str(above) for name in names for above in Path(name).parents}
    return sorted({"tmp", *parents} - {"."})


def _entry(name: str, kind: bytes, mode: int) -> tarfile.TarInfo:
    entry = tarfile.TarInfo(name)
    entry.type, entry.mode = kind, mode
    return entry


@dataclass(frozen=True)
class Image:
    """Its layers come lowest first. A pod's `args` replace the command, and its `command` both."""

    tags: list[str]
    layers: list[Path]
    entrypoint: list[str]
    command: list[str] = field(default_factory=list)


def write_image(target: Path, tag: str, layers: list[Path], entrypoint: list[str]) -> None:
    write_images(target, [Image([tag], layers, entrypoint)])


def write_images(target: Path, images: list[Image]) -> None:
    """Layers are stored once, under their digest, which is how a containerd that has one already
    recognises it."""
    digests = {layer: _digest(layer) for image in images for layer in image.layers}
    documents, manifest = {}, []
    for image in images:
        config = _config([digests[layer] for layer in image.layers], image)
        name = hashlib.sha256(config).hexdigest() + ".json"
        documents[name] = config
        manifest.append({"Config": name, "RepoTags": image.tags,
                         "Layers": [f"{digests[layer]}.tar" for layer in image.layers]})
    with tarfile.open(target, "w", format=tarfile.GNU_FORMAT) as archive:
        for name, text in {"manifest.json": _as_json(manifest), **documents}.items():
            _add(archive, name, io.BytesIO(text), len(text))
        for layer, digest in digests.items():
            with open(layer, "rb") as file:
                _add(archive, f"{digest}.tar", file, layer.stat().st_size)


def _config(digests: list[str], image: Image) -> bytes:
    diff_ids = [f"sha256:{digest}" for digest in digests]
    command = {"Cmd": image.command} if image.command else {}
    return _as_json({
        "architecture": "amd64", "os": "linux", "created": EPOCH,
        "config": {"Env": [PATH, *GO], "Entrypoint": image.entrypoint, "WorkingDir": "/", **command},
        "rootfs": {"type": "layers", "diff_ids": diff_ids},
        "history": [{"created": EPOCH, "created_by": "kcluster lab"} for _ in digests]})


def _as_json(value: object) -> bytes:
    return json.dumps(value, sort_keys=True).encode()


def _add(archive: tarfile.TarFile, name: str, file: IO[bytes], size: int) -> None:
    entry = _entry(name, tarfile.REGTYPE, 0o644)
    entry.size = size
    archive.addfile(entry, file)


def _digest(path: Path) -> str:
    digest = hashlib.sha256()
    with open(path, "rb") as file:
        while chunk := file.read(1 << 20):
            digest.update(chunk)
    return digest.hexdigest()
