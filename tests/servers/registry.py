"""The lab's images as the files of a read-only registry, for web_server.py."""

import hashlib
import json
import tarfile

from kclab import warm
from servers.web_server import OCI_MANIFEST


def publish_images(served, version):
    for archive in warm.images(version):
        publish_image(served, archive)


def publish_image(served, archive):
    with tarfile.open(archive) as tar:
        _publish(served, tar)


def _publish(served, tar):
    (image,) = json.load(tar.extractfile("manifest.json"))
    name, _, tag = image["RepoTags"][0].rpartition(":")
    host, _, repository = name.partition("/")
    folder = served / host / "v2" / repository

    def store(kind, content, media_type):
        digest = f"sha256:{hashlib.sha256(content).hexdigest()}"
        (folder / kind).mkdir(parents=True, exist_ok=True)
        (folder / kind / digest).write_bytes(content)
        return {"mediaType": media_type, "digest": digest, "size": len(content)}

    def blob(member, kind):
        return store("blobs", tar.extractfile(member).read(), f"application/vnd.oci.image.{kind}")

    manifest = {
        "schemaVersion": 2,
        "mediaType": OCI_MANIFEST,
        "config": blob(image["Config"], "config.v1+json"),
        "layers": [blob(layer, "layer.v1.tar") for layer in image["Layers"]],
    }
    text = json.dumps(manifest).encode()
    store("manifests", text, OCI_MANIFEST)
    (folder / "manifests" / tag).write_bytes(text)
