"""Machines as a cloud has them: in two subnets, behind a router that drops VRRP and foreign source addresses, with one
link of MTU 1400, and reached from outside only through NAT."""

from contextlib import contextmanager

from kclab import network
from kclab.shell import run
from kclab.systems import System
from live.protected_site import ProtectedSite
from live.ssh_site import flush_neighbours

FAR = {"cka-control3": "192.168.2.24", "cka-worker2": "192.168.2.22"}
FAR_MTU = 1400
# A public address has the same last two numbers as the private one.
ROUTER = """
table bridge cloud {
  chain ports {
    type filter hook prerouting priority 0
    ip protocol vrrp drop
    ip saddr != { 192.168.0.0/16, 203.0.113.0/24 } drop
  }
}
table ip cloud {
  chain outside {
    type filter hook prerouting priority raw
    ip saddr 203.0.113.0/24 ip daddr 192.168.0.0/16 reject
  }
  chain public {
    type nat hook prerouting priority dstnat
    ip daddr 198.18.0.0/16 dnat to ip daddr & 0.0.255.255 | 192.168.0.0
  }
}
"""


def public(address):
    return address.replace("192.168.", "198.18.")


class RoutedSite(ProtectedSite):
    laptop_address = "203.0.113.50"

    def __init__(self, lab, names, version):
        network.add_subnet(lab.switch, "192.168.2.1", FAR_MTU)
        network.add_subnet(lab.switch, "203.0.113.1")
        self.lab = lab
        self.on_router("nft", "-f", "-", rules=ROUTER)
        super().__init__(lab, names, version)
        self.document["podNetwork"] = "vxlan"

    def on_router(self, *argv, rules=""):
        return run(["ip", "netns", "exec", self.lab.switch, *argv], rules.encode()).check().out

    def add(self, name):
        self.lab.node(name, FAR.get(name)).up(self.version, System(ssh=True))
        return super().add(name)

    def enlist(self, node):
        super().enlist(node)
        self.machines[node.name]["ssh"] = {"host": public(node.address)}
        return node

    def reinstall(self, name, address=None):
        node = super().reinstall(name, address)
        self.laptop.exec(["ssh-keygen", "-R", public(node.address)])
        return node

    def kubectl(self, *words):
        """On the laptop, since no node reaches a public address of its own subnet."""
        return self.laptop.exec(["kubectl", "--kubeconfig=/root/.kube/config", *words]).check().out

    def forget_neighbours(self):
        super().forget_neighbours()
        flush_neighbours(lambda argv: run(["ip", "netns", "exec", self.lab.switch, *argv]))

    @contextmanager
    def dropping(self, packets):
        """Between the subnets."""
        rules = f"table ip blocked {{ chain c {{ type filter hook forward priority 0; {packets} drop; }}; }}"
        self.on_router("nft", "-f", "-", rules=rules)
        try:
            yield
        finally:
            self.on_router("nft", "delete", "table", "ip", "blocked")
