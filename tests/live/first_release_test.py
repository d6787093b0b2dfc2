"""A cluster that kcluster's first release made and upgraded, and what that release stored."""

import json
import unittest

from extent import OPTIONAL
from kclab.cluster import configured
from kclab.parts import released
from kclab.parts.chosen import CURRENT, PREVIOUS
from kclab.parts.versions import FIRST_CLUSTER, FIRST_RELEASE
from kclab.seed import bring_images
from kclab.settings import CACHE, KCLUSTER
from kclab.shell import wait
from live.clusters import unmade
from live.upgrade_looks import Looks

KEY = ("--key-file", "/root/key")


@unittest.skipUnless(released.in_history(FIRST_RELEASE), f"{OPTIONAL}this copy lacks the history")
class FirstRelease(Looks):
    @classmethod
    def setUpClass(cls):
        cls.cluster = unmade(cls, "livefirstrel", version=FIRST_CLUSTER)
        cls.node = node = cls.cluster.control
        node.push(CACHE / released.program(FIRST_RELEASE), "/usr/bin/kcluster", "0755")
        gates = b"featureGates: {PublicKeysECDSA: true, NodeLocalCRISocket: true}"
        node.push(
            configured(node, FIRST_CLUSTER).replace(b"encryptionAlgorithm: ECDSA-P256", gates), "/root/cluster.yaml"
        )
        node.push(bytes(range(32)), KEY[1], "0600")
        cls.cluster.declines_firewall = False  # that release lacks the flag
        node.exec([*cls.cluster.init_command(), "--encrypt-secrets"]).check()
        cls.cluster.wait_settled()
        cls.cluster.kubectl("create", "secret", "generic", "old", "--from-literal=a=b").check()
        for version in (PREVIOUS, CURRENT):
            bring_images(node, version)
        cls.kcluster("upgrade", "apply", PREVIOUS, "--yes")
        cls.kcluster("etcd", "backup", "/root/plain.tar")
        cls.kcluster("etcd", "backup", "/root/sealed.tar", "--encrypt", *KEY)
        cls.kcluster("bundle", "create", "--kubernetes-version", PREVIOUS, "--output", "/root/bundle.tar")
        node.push(KCLUSTER, "/usr/bin/kcluster", "0755")
        cls.cluster.wait_settled()

    @classmethod
    def kcluster(cls, *words):
        return cls.node.exec(["kcluster", *words]).check().out

    def test_1_its_backups_bundle_and_journals_open(self):
        self.assertIn(PREVIOUS, self.kcluster("etcd", "verify", "/root/plain.tar"))
        self.assertIn(PREVIOUS, self.kcluster("etcd", "verify", "/root/sealed.tar", *KEY))
        self.assertIn(PREVIOUS, self.kcluster("bundle", "verify", "/root/bundle.tar"))
        self.assertEqual(self.way_back(self.node)[1], "finished")

    def test_2_it_is_upgraded_and_loses_the_gates_that_ended(self):
        told = json.loads(self.kcluster("upgrade", "apply", CURRENT, "--yes", "-o", "json"))
        self.assertEqual(told["upgraded"]["manualChanges"], [])
        wait("the upgraded mirror pod", 60, lambda: self.component("kube-apiserver") == {CURRENT}, 0.5)
        self.cluster.wait_settled()
        stored = self.cluster.kubectl("-n", "kube-system", "get", "cm", "kubeadm-config", "-o", "yaml").check().out
        self.assertNotIn("featureGates", stored)
        self.assertIn("encryptionAlgorithm: ECDSA-P256", stored)
        self.assertEqual(self.cluster.kubectl("get", "secret", "old", "-o", "jsonpath={.data.a}").out, "Yg==")
