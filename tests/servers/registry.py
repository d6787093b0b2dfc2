"""The lab's images as the files of a read-only registry, for web_server.py."""

import gzip
import hashlib
import io
import json
import tarfile

from kclab import warm
from servers.web_server import OCI_MANIFEST

DOCKER = "application/vnd.docker."


def publish_images(served, version):
    for archive in warm.images(version):
        publish_image(served, archive)


def publish_image(served, archive, name=None):
    with tarfile.open(archive) as tar:
        for image in json.load(tar.extractfile("manifest.json")):
            for reference in [name] if name else image["RepoTags"]:
                _publish(served, tar, image, reference)


def publish_small_image(served, image, layer=b"", platforms=("amd64", "arm64")):
    """With Docker's media types, like most real images. Returns the digest of its list, and the layer's file."""
    name, _, tag = image.rpartition(":")
    host, _, repository = name.partition("/")
    folder = served / host.replace("docker.io", "registry-1.docker.io") / "v2" / repository
    with tarfile.open(fileobj=(packed := io.BytesIO()), mode="w") as tar:
        member = tarfile.TarInfo("content")
        member.size = len(layer or image.encode())
        tar.addfile(member, io.BytesIO(layer or image.encode()))
    only = _store(folder, "blobs", gzip.compress(packed.getvalue(), 1, mtime=0), f"{DOCKER}image.rootfs.diff.tar.gzip")

    def document(kind, media_type, **fields):
        marks = {"schemaVersion": 2, "mediaType": DOCKER + media_type} if kind == "manifests" else {}
        return _store(folder, kind, json.dumps(marks | fields).encode(), DOCKER + media_type)

    def manifest(each):
        """Such as "amd64", "amd64/v3", or "arm64=amd64" for one whose configuration names another architecture."""
        listed, _, claimed = each.partition("=")
        platform = dict(zip(("os", "architecture", "variant"), ("linux", *listed.split("/")), strict=False))
        own = platform | {"architecture": claimed or platform["architecture"]}
        rootfs = {"type": "layers", "diff_ids": [f"sha256:{hashlib.sha256(packed.getvalue()).hexdigest()}"]}
        config = document("blobs", "container.image.v1+json", rootfs=rootfs, config={}, history=[{}], **own)
        return document("manifests", "distribution.manifest.v2+json", config=config, layers=[only]) | {
            "platform": platform
        }

    manifests = [manifest(each) for each in platforms]
    digest = document("manifests", "distribution.manifest.list.v2+json", manifests=manifests)["digest"]
    (folder / "manifests" / tag).write_bytes((folder / "manifests" / digest).read_bytes())
    return digest, folder / "blobs" / only["digest"]


def _store(folder, kind, content, media_type):
    digest = f"sha256:{hashlib.sha256(content).hexdigest()}"
    (folder / kind).mkdir(parents=True, exist_ok=True)
    (folder / kind / digest).write_bytes(content)
    return {"mediaType": media_type, "digest": digest, "size": len(content)}


def _publish(served, tar, image, reference):
    name, _, tag = reference.rpartition(":")
    host, _, repository = name.partition("/")
    folder = served / host.replace("docker.io", "registry-1.docker.io") / "v2" / repository

    def blob(member, kind):
        return _store(folder, "blobs", tar.extractfile(member).read(), f"application/vnd.oci.image.{kind}")

    manifest = {
        "schemaVersion": 2,
        "mediaType": OCI_MANIFEST,
        "config": blob(image["Config"], "config.v1+json"),
        "layers": [blob(layer, "layer.v1.tar") for layer in image["Layers"]],
    }
    text = json.dumps(manifest).encode()
    _store(folder, "manifests", text, OCI_MANIFEST)
    (folder / "manifests" / tag).write_bytes(text)
