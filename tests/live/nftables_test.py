"""kube-proxy moves to nftables in a running cluster, as the warning about IPVS advises."""

import unittest

from kclab.settings import CONTROL, WORKERS
from live.changes import sh
from live.clusters import own_lab
from live.ssh_site import FILE, Site


class NftablesSite(Site):
    mode = "iptables"

    def write(self):
        super().write()
        kind = "kind: KubeProxyConfiguration\n"
        self.laptop.push(self.laptop.read(FILE).decode().replace(kind, f"{kind}mode: {self.mode}\n").encode(), FILE)


class Nftables(unittest.TestCase):
    def test_services_work_after_the_move_and_the_old_rules_are_gone(self):
        site = NftablesSite(own_lab(type(self), "livenft"), (CONTROL, WORKERS[0]))
        site.apply("--skip-check")
        self.assertNotIn("kube-proxy", sh(site.nodes[0], "nft list tables"))
        site.mode = "nftables"
        self.assertTrue(site.apply())  # it ends with `check`, which uses Services and DNS from every node
        for node in site.nodes:
            self.assertIn("table ip kube-proxy", sh(node, "nft list tables"))
            self.assertNotIn("KUBE-SERVICES", sh(node, "iptables-save"))
        self.assertEqual(site.apply(), [])
        site.run("doctor", "--file", FILE).check()
        site.run("status", "--file", FILE, "--exit-code").check()
