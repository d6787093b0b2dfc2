"""Kinds of keys: what their certificates allow, and ML-DSA between both tools."""

import platform
import subprocess

from compare import oracle
from compare.config_test import HEAD, Root
from compare.tree import openssl
from extent import OPTIONAL, long
from kclab.parts.versions import OTHERS

NEXT = OTHERS[-1]
CERTS = ("init", "phase", "certs")


class Keys(Root):
    def wanted(self, algorithm, version=NEXT):
        return "--config", self.config(HEAD.replace(oracle.NEWEST, version) + f"encryptionAlgorithm: {algorithm}\n")

    def test_only_rsa_keys_may_encipher(self):
        for name, algorithm in (("ca", "RSA-2048"), ("apiserver", "ECDSA-P256")):
            self.ask(oracle.KCLUSTER, *CERTS, name, *self.wanted(algorithm))
            text = openssl("x509", "-text", given=(self.root / f"etc/kubernetes/pki/{name}.crt").read_bytes())
            self.assertEqual("Key Encipherment" in text, name == "ca")

    def test_ml_dsa_is_refused_for_an_older_kubernetes_or_openssl(self):
        with self.assertRaisesRegex(AssertionError, "v1.37.3 does not support ML-DSA-44"):
            self.ask(oracle.KCLUSTER, *CERTS, "all", *self.wanted("ML-DSA-44", "v1.37.3"))
        if "ML-DSA" in openssl("list", "-key-managers", given=b""):
            self.skipTest(f"{OPTIONAL}this OpenSSL has ML-DSA")
        with self.assertRaisesRegex(AssertionError, "need OpenSSL 3.5"):
            self.ask(oracle.KCLUSTER, *CERTS, "all", *self.wanted("ML-DSA-44"))
        self.assertFalse((self.root / "etc/kubernetes").exists())

    @long
    def test_each_tool_signs_with_the_ml_dsa_ca_of_the_other(self):
        ours, theirs = self.on_debian_13(), oracle.kubeadm(NEXT)
        self.ask(ours, *CERTS, "ca", *self.wanted("ML-DSA-44"))
        self.ask(theirs, *CERTS, "apiserver", *self.wanted("ML-DSA-65"))
        self.ask(theirs, *CERTS, "etcd-ca", *self.wanted("ML-DSA-65"))
        self.ask(ours, *CERTS, "all", *self.wanted("ML-DSA-87"))
        accepted = self.ask(theirs, *CERTS, "all", *self.wanted("ML-DSA-87"))
        self.assertEqual(accepted.count("Using"), 12, accepted)

    def on_debian_13(self):
        """kcluster with that release's libraries, OpenSSL 3.5 among them."""
        root, program = self.root / "trixie", self.root / "kcluster"
        packages = "--include=libcurl4t64,libssl3t64,libsystemd0,libstdc++6"
        subprocess.run(
            ["mmdebstrap", "--quiet", "--variant=extract", packages, "trixie", root],
            stdin=subprocess.DEVNULL,
            check=True,
        )
        libraries = root / f"usr/lib/{platform.machine()}-linux-gnu"
        program.write_text(f'#!/bin/sh\nexec {libraries}/ld-linux* --library-path {libraries} {oracle.KCLUSTER} "$@"\n')
        program.chmod(0o755)
        return program
