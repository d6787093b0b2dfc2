"""A new key has the algorithm and size of the one that it replaces, unless the user has chosen another."""

import json
import re
import subprocess
from functools import cache

from fleet.simulation import APPLY, NEW, Fleet, FleetTest

PKI = "/etc/kubernetes/pki"
CONFIG = "/root/kubeadm.yaml"
LEAVES = ("apiserver.key", "etcd/peer.key")


@cache
def fleet_with_p384_keys():
    fleet = Fleet(1, 0)
    fleet.cluster["encryptionAlgorithm"] = "ECDSA-P384"
    fleet.run(*APPLY).check()
    return fleet


class NewKeys(FleetTest):
    start = staticmethod(fleet_with_p384_keys)

    def key(self, name):
        """Its size, and the key."""
        pem = self.fleet.read("c1", f"{PKI}/{name}")
        text = subprocess.run(["openssl", "pkey", "-noout", "-text"], input=pem, capture_output=True, text=True)
        return int(re.search(r"(\d+) bit", text.stdout)[1]), pem

    def assert_replaced(self, words, names, bits, on="c1"):
        before = [self.key(name)[1] for name in names]
        self.fleet.run(*words, on=on).check()
        after = [self.key(name) for name in names]
        self.assertEqual([size for size, _ in after], [bits] * len(names))
        self.assertFalse(set(before) & {pem for _, pem in after})

    def store_default_algorithm(self):
        """As in a cluster whose certificates were made by another tool."""
        path = "/api/v1/namespaces/kube-system/configmaps/kubeadm-config"
        stored = self.fleet.api(path)
        stored["data"]["ClusterConfiguration"] = stored["data"]["ClusterConfiguration"].replace(
            "ECDSA-P384", "RSA-2048"
        )
        self.fleet.api(path, "PUT", stored)

    def test_a_renewal_without_the_api_keeps_them(self):
        self.fleet.request(do="remove", on="c1", path="/etc/kubernetes/manifests/kube-apiserver.yaml")
        self.assert_replaced(("certs", "renew", "apiserver", "--no-restart"), ["apiserver.key"], 384)

    def test_a_recovery_of_expired_certificates_keeps_them(self):
        self.fleet.wait(400 * 86400)
        self.assert_replaced(("certs", "recover"), LEAVES, 384)

    def test_the_stored_default_changes_no_key(self):
        self.store_default_algorithm()
        self.assert_replaced(("certs", "renew", "all"), LEAVES, 384)
        self.assert_replaced(("certs", "rotate-ca", "all", "--yes"), ("ca.key", "sa.key", *LEAVES), 384, "laptop")
        self.assert_replaced(("upgrade", "apply", NEW, "--yes"), LEAVES, 384)

    def test_a_file_only_changes_them_if_it_names_an_algorithm(self):
        renew = ("certs", "renew", "apiserver", f"--config={CONFIG}")
        cluster = {"apiVersion": "kubeadm.k8s.io/v1beta4", "kind": "ClusterConfiguration"}
        self.fleet.write("c1", CONFIG, json.dumps(cluster))
        self.assert_replaced(renew, ["apiserver.key"], 384)
        self.fleet.write("c1", CONFIG, json.dumps(cluster | {"encryptionAlgorithm": "RSA-2048"}))
        self.assert_replaced(renew, ["apiserver.key"], 2048)
