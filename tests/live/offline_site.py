"""Blank machines that reach no server, and a laptop that can create a bundle for them."""

import re

from kclab.parts.chosen import CURRENT, PREVIOUS
from kclab.settings import GATEWAY
from kclab.systems import BARE, System
from live.changes import sh
from live.internet import Internet
from live.protected_site import ProtectedSite
from live.ssh_site import FILE
from live.systems_test import PREPARED
from servers import repository

CREATE = f"kcluster bundle create -f {FILE} --sign-key /root/sign.pem"
KEYS = "cd /root; openssl genpkey -algorithm ed25519 -out sign.pem; openssl pkey -in sign.pem -pubout -out sign.pub"
# Its packages are gone, and its one source would be at the gateway.
CUT_OFF = f"""/usr/local/lib/lab-modules
rm -r /srv/packages; echo 'deb https://deb.debian.org/debian bookworm main' >/etc/apt/sources.list.d/packages.list
nft -f - <<END
table ip outside {{
  chain attempts {{
    type filter hook postrouting priority mangle
    tcp flags & (syn | ack) == syn ip daddr {GATEWAY} counter return
    tcp flags & (syn | ack) == syn ip daddr != {{ 127.0.0.0/8, 10.0.0.0/8, {GATEWAY}/24 }} counter
  }}
}}
END"""


class OfflineSite(ProtectedSite):
    system = System(BARE, ssh=True)

    def __init__(self, add_cleanup, lab, names, version=PREVIOUS):
        super().__init__(lab, (), version)
        self.internet = Internet(add_cleanup, lab, [self.laptop])
        self.laptop.push(self.internet.publish_debian(), "/root/debian-archive-keyring.gpg")
        self.internet.publish_packages(PREVIOUS, CURRENT)
        self.internet.publish_images(PREVIOUS, CURRENT)
        sh(self.laptop, KEYS)
        self.bundle = {"publicKey": "sign.pub", "aptMirrors": repository.DEBIAN_BY_HTTPS}
        self.document |= {"install": "bundle site.tar", "bundle": self.bundle}
        self.document["containerdVersion"] = "1.6"  # Debian's, so that containerd 2 need not be compiled
        self.nodes = [self.add(name) for name in names]

    def add(self, name, address=None):
        """It knows the servers' names and certificate, so that any attempt to use them would show."""
        node = self.enlist(self.lab.node(name, address).up(None, self.system))
        self.internet.introduce(node)
        sh(node, CUT_OFF)
        if self.system.runtime == BARE:
            node.push(PREPARED, "/etc/containerd/config.toml")
        return node

    def take_default_containerd(self):
        runc = self.lab.folder / "runc"
        runc.write_bytes(self.laptop.read("/usr/sbin/runc"))
        repository.publish_containerd(self.internet.served, self.internet.key, runc)
        del self.document["containerdVersion"]

    def create_bundle(self, command=CREATE):
        """As a user who is not root."""
        self.write()
        sh(self.laptop, "chown -R ubuntu /root; chown -R root /root/.ssh")
        return self.laptop.exec(["su", "-l", "ubuntu", "-c", command], timeout=900).check()


def attempts_to_leave(node):
    """How many connections it and its pods have tried to open to anything but the cluster."""
    return sum(map(int, re.findall(r"counter packets (\d+)", sh(node, "nft list table ip outside"))))


def remedy_in(refusal):
    return re.search(r"kcluster bundle create [^`\n]*", refusal)[0]
