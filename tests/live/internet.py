"""Stands in for the servers that nodes download from: packages, images and manifests, over HTTPS.

It listens on a lab's switch, and a node finds it by its /etc/hosts; nothing is asked for outside.
"""

import shutil
import tempfile
from contextlib import contextmanager
from pathlib import Path

from kclab import systems
from kclab.parts.images import FIREWALL_ARCHIVE
from kclab.settings import CACHE, GATEWAY, REPOSITORY
from kclab.shell import run
from servers import registry, repository, web_server

NAMES = (
    "deb.debian.org",
    "pkgs.k8s.io",
    "download.opensuse.org",
    "download.docker.com",
    "registry.k8s.io",
    "registry-1.docker.io",
    "raw.githubusercontent.com",
    "login.example.org",
)
# For a node: Debian's packages then come from publish_debian() instead of its own disk.
DEBIAN_FROM_SERVER = """/usr/local/lib/lab-modules; rm -r /srv/packages
echo 'deb https://deb.debian.org/debian bookworm main' >/etc/apt/sources.list.d/packages.list"""


class Internet:
    """Runs until the cleanups are called. The nodes trust it as a user's machines do the real servers."""

    def __init__(self, add_cleanup, lab, nodes, resolving=True):
        """Without `resolving`, the nodes reach the servers only through a proxy."""
        scratch = tempfile.TemporaryDirectory()
        add_cleanup(scratch.cleanup)
        folder = Path(scratch.name)
        self.served, self.key = folder / "served", repository.Key(folder / "gnupg")
        self.certificate = web_server.certify(folder, NAMES)
        for node in nodes:
            self.introduce(node, resolving)
        web_server.start(add_cleanup, folder, GATEWAY, 443, ["ip", "netns", "exec", lab.switch])

    @contextmanager
    def switched_off(self):
        away = self.served.rename(self.served.with_name("away"))
        try:
            yield
        finally:
            away.rename(self.served)

    def introduce(self, node, resolving=True):
        node.push(self.certificate, "/usr/local/share/ca-certificates/lab.crt")
        # update-ca-certificates would take seconds
        node.exec(
            ["sh", "-c", "cat /usr/local/share/ca-certificates/lab.crt >>/etc/ssl/certs/ca-certificates.crt"]
        ).check()
        if resolving:
            node.exec(["sh", "-c", f"echo {GATEWAY} {' '.join(NAMES)} >>/etc/hosts"]).check()

    def publish_packages(self, *versions):
        repository.publish_kubernetes(self.served, self.key, versions)

    def publish_debian(self):
        """Debian's real packages, as far as nodes need them. Returns the keyring."""
        shutil.copytree(systems.debian_packages(), self.served / repository.DEBIAN)
        return repository.publish_debian(self.served, self.key)

    def publish_images(self, *versions):
        for version in versions:
            registry.publish_images(self.served, version)

    def publish_firewall(self):
        registry.publish_image(self.served, CACHE / FIREWALL_ARCHIVE)

    def publish(self, url, content):
        path = self.served / url.removeprefix("https://")
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content)


def bring_package(*nodes):
    """The Debian package of the program that is built, in the directory where its user types."""
    with tempfile.TemporaryDirectory() as folder:
        # cpack writes into the build directory, too
        lock = ["flock", str(REPOSITORY / "build/release/CPackConfig.cmake")]
        run([*lock, "cpack", "--config", lock[1], "-B", folder]).check()
        for deb in Path(folder).glob("kcluster_*.deb"):
            for node in nodes:
                node.push(deb, f"/root/{deb.name}")
