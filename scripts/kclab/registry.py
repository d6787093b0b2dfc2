"""A registry for a lab's nodes: Debian's docker-registry in the switch's namespace, behind a limited link.

It serves the lab's images, compressed, under the names that kubeadm asks for. A node finds it through /etc/hosts and
trusts its certificate, so the node's runtime needs no configuration. A private one is a company's mirror instead:
it has another port, a password, and the images below a project. A plain one has neither TLS nor a password.
"""

import gzip
import hashlib
import json
import shutil
import subprocess
import tarfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from kclab import host, network, warm
from kclab.lab import Lab
from kclab.locks import turn
from kclab.node import Node
from kclab.seed import bring_programs, tags, use_own_sandbox
from kclab.settings import CACHE, GATEWAY
from kclab.shell import LabError, Result, Source, run, wait
from kclab.systems import BUILT

_MEDIA = "application/vnd.oci.image."
PLAIN_ADDRESS = f"{GATEWAY}:5000"
PRIVATE_PORT, PROJECT, USER, PASSWORD = 5443, "platform", "robot$puller", 'not a "real" p@ss:word'


class Registry:
    """A registry that is running; see serving()."""

    def __init__(self, lab: Lab, version: str, certificate: Path, private: bool) -> None:
        self._lab, self._version, self.certificate, self._private = lab, version, certificate, private
        self.address = f"{GATEWAY}:{PRIVATE_PORT if private else 443}"

    def node(self, name: str) -> Node:
        """Boots a node that has the version's programs and none of its images."""
        node = self._lab.node(name).up()
        self.introduce(node)
        bring_programs(node, self._version)
        use_own_sandbox(node, self._version)
        return node

    def introduce(self, node: Node) -> None:
        """Lets the node pull from here. Its runtime restarts, to read the certificate."""
        node.exec(["tee", "-a", "/etc/hosts"], f"{GATEWAY} {_host(self._version)}\n".encode()).check()
        node.exec(["tee", "-a", "/etc/ssl/certs/ca-certificates.crt"], self.certificate).check()
        node.exec(["systemctl", "restart", "containerd"]).check()

    def limit(self, megabits: int) -> None:
        """All nodes share this rate, as they would an office's line. Traffic between nodes is not limited."""
        shaping = ["tbf", "rate", f"{megabits}mbit", "burst", "256kb", "latency", "50ms"]
        run(["tc", "-netns", self._lab.switch, "qdisc", "replace", "dev", "br0", "root", *shaping]).check()

    def size(self, name: str) -> int:
        """The bytes that a pull of that image, such as "etcd", transfers."""
        repository, tag = _place(CACHE / "images" / self._version / f"{name}.tar")
        manifest = self._request(f"/v2/{repository}/manifests/{tag}", "-H", f"Accept: {_MEDIA}manifest.v1+json")
        return sum(layer["size"] for layer in json.loads(manifest.check().out)["layers"])

    def answers(self) -> bool:
        return self._request("/v2/").ok

    def push(self, archive: Path) -> None:
        repository, tag = _place(archive)
        repository = f"{PROJECT}/{repository}" if self._private else repository
        with tarfile.open(archive) as tar:
            (image,) = json.loads(_member(tar, "manifest.json"))
            config = self._upload(repository, _member(tar, image["Config"]), "config.v1+json")
            layers = [
                self._upload(repository, gzip.compress(_member(tar, name), 4, mtime=0), "layer.v1.tar+gzip")
                for name in image["Layers"]
            ]
        kind = f"{_MEDIA}manifest.v1+json"
        manifest = {"schemaVersion": 2, "mediaType": kind, "config": config, "layers": layers}
        self._put(f"/v2/{repository}/manifests/{tag}", kind, json.dumps(manifest).encode())

    def _upload(self, repository: str, blob: bytes, kind: str) -> dict[str, Any]:
        digest = f"sha256:{hashlib.sha256(blob).hexdigest()}"
        begun = self._request(f"/v2/{repository}/blobs/uploads/", "-X", "POST", "-w", "%header{location}")
        self._put(f"{begun.check().out}&digest={digest}", "application/octet-stream", blob)
        return {"mediaType": _MEDIA + kind, "digest": digest, "size": len(blob)}

    def _put(self, path: str, kind: str, body: bytes) -> None:
        self._request(path, "-X", "PUT", "-H", f"Content-Type: {kind}", "--data-binary", "@-", body=body).check()

    def _request(self, path: str, *options: str, body: Source = None) -> Result:
        curl = ["curl", "-fsS", "--noproxy", "*", "--cacert", str(self.certificate)]
        curl += ["--user", f"{USER}:{PASSWORD}"] if self._private else []
        return run(["ip", "netns", "exec", self._lab.switch, *curl, *options, f"https://{self.address}{path}"], body)


@contextmanager
def serving(lab: Lab, version: str, private: bool = False) -> Iterator[Registry]:
    """A registry with that version's images. They are compressed once, and kept in the cache."""
    host.provide(("docker-registry", "curl", "openssl", *(("apache2-utils",) if private else ())))
    with turn():
        network.switch_up(lab.switch)
    lab.folder.mkdir(parents=True, exist_ok=True)
    store = _store(version, private)
    certificate, config = _configure(lab.folder, _host(version), store, private)
    with _running(lab, config):
        registry = Registry(lab, version, certificate, private)
        wait("the registry", 10, registry.answers)
        if not (store / "complete").exists():
            shutil.rmtree(store, ignore_errors=True)
            for archive in warm.images(version):
                registry.push(archive)
            (store / "complete").touch()
        yield registry


@contextmanager
def serving_plain(lab: Lab, version: str) -> Iterator[None]:
    """Beside a private registry, with that one's images, at PLAIN_ADDRESS."""
    storage = {"filesystem": {"rootdirectory": str(_store(version, private=True))}}
    config = lab.folder / "plain-registry.json"
    config.write_text(json.dumps({"version": "0.1", "storage": storage, "http": {"addr": PLAIN_ADDRESS}}))
    ask = ["ip", "netns", "exec", lab.switch, "curl", "-fsS", "--noproxy", "*", f"http://{PLAIN_ADDRESS}/v2/"]
    with _running(lab, config):
        wait("the plain registry", 10, lambda: run(ask).ok)
        yield


def _store(version: str, private: bool) -> Path:
    return CACHE / ("private-registry" if private else "registry") / warm.key(version, BUILT)


@contextmanager
def _running(lab: Lab, config: Path) -> Iterator[None]:
    command = ["ip", "netns", "exec", lab.switch, "docker-registry", "serve", str(config)]
    with config.with_suffix(".log").open("wb") as log, subprocess.Popen(command, stdout=log, stderr=log) as server:
        try:
            yield
        finally:
            server.kill()


def _configure(folder: Path, name: str, store: Path, private: bool) -> tuple[Path, Path]:
    """Returns the paths of its certificate and its configuration."""
    certificate, key, config = (folder / f"registry.{kind}" for kind in ("crt", "key", "json"))
    request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=lab".split()
    names = f"subjectAltName=DNS:{name},IP:{GATEWAY}"
    run([*request, "-addext", names, "-keyout", str(key), "-out", str(certificate)]).check()
    tls = {"certificate": str(certificate), "key": str(key)}
    http = {"addr": f"{GATEWAY}:{PRIVATE_PORT if private else 443}", "relativeurls": True, "tls": tls}
    settings = {"version": "0.1", "storage": {"filesystem": {"rootdirectory": str(store)}}, "http": http}
    if private:
        run(["htpasswd", "-ciBC4", str(folder / "registry.users"), USER], PASSWORD.encode()).check()
        settings["auth"] = {"htpasswd": {"realm": "lab", "path": str(folder / "registry.users")}}
    config.write_text(json.dumps(settings))
    return certificate, config


def _host(version: str) -> str:
    return tags(warm.images(version)[0])[0].partition("/")[0]


def _place(archive: Path) -> tuple[str, str]:
    """The image's repository and tag."""
    repository, _, tag = tags(archive)[0].partition("/")[2].rpartition(":")
    return repository, tag


def _member(tar: tarfile.TarFile, name: str) -> bytes:
    file = tar.extractfile(name)
    if file is None:
        raise LabError(f"{tar.name!r} is not an image archive")
    return file.read()
