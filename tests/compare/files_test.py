"""What an init lays down and would write into the cluster, kubeadm's against ours."""

from __future__ import annotations

import tempfile
import unittest
from pathlib import Path

from compare import oracle, random_configs
from compare.prepare import PREPARATIONS
from compare.tree import tree
from compare.trial import Trial, faults
from extent import ALL

HERE = Path(__file__).resolve().parent
CONFIGS = sorted((HERE / "configs").glob("*.yaml"))
PATCHES = {each.name: each.read_text() for each in sorted((HERE / "patches").iterdir())}
# Other minors by their own kubeadm, with what the minors differ in.
FOR_OTHERS = ["component-configs", "etcd-below-3.6", "external-etcd", "extra-arguments", "extra-volumes",
             "plain", "taints-given"]
SEEDS = [3, 14, 15, 92, 65, 35]
MANY = range(1000, 1300) if ALL else []
REFUSED = [1084, 1209, 1219, 1251]  # by both tools: a JSON patch names a key that is not there
# Everything that can be said without a configuration.
FLAGS = """--kubernetes-version v1.36.8 --apiserver-advertise-address 192.168.1.20 --apiserver-bind-port 7443
 --apiserver-cert-extra-sans Extra.example.test,10.1.2.3 --cert-dir /srv/pki --cri-socket unix:///run/c.sock
 --control-plane-endpoint api.example.test --feature-gates PublicKeysECDSA=true,NodeLocalCRISocket=false
 --image-repository mirror.example.test:5000/k8s --node-name other.node --pod-network-cidr 10.244.0.0/16
 --service-cidr 10.100.0.0/16 --service-dns-domain corp.example.test --token abcdef.0123456789abcdef
 --token-ttl 2h --patches /patches""".split()
PHASES = ["certs all", "kubeconfig all", "etcd local", "control-plane all", "kubelet-start"]


class Files(unittest.TestCase):
    maxDiff = None

    def compare(self, trial: Trial) -> None:
        with tempfile.TemporaryDirectory() as scratch:
            self.assertEqual(trial.run(Path(scratch)), "")

    def test_phases_one_by_one(self) -> None:
        config = (HERE / "configs" / "component-configs.yaml").read_text()
        found = []
        with tempfile.TemporaryDirectory() as scratch:
            for tool in (oracle.kubeadm(), oracle.KCLUSTER):
                root = Path(scratch, tool.name)
                oracle.make_root(root, config)
                oracle.run_phases(tool, root, PHASES)
                found.append(tree(root))
        self.assertGreater(len(found[0]), 40)
        self.assertEqual(faults(*found), "")


def fixed(config: Path, version: str = oracle.NEWEST) -> Trial:
    text = config.read_text().replace(oracle.NEWEST, version)
    if version != oracle.NEWEST and "encryptionAlgorithm" not in text:
        text += "encryptionAlgorithm: ECDSA-P256\n"
    if config.stem == "taints-given" and version < "v1.37":
        text += "featureGates: {NodeLocalCRISocket: false, PublicKeysECDSA: true}\n"
    own = config.stem if config.stem in PREPARATIONS else ""
    return Trial(text, PATCHES if "/patches" in text else {}, own)


def add(name: str, trial: Trial, refusable: bool = False) -> None:
    def test(self: Files) -> None:
        self.compare(trial)
        self.assertFalse(trial.refused and not refusable, "both tools refuse it")
    setattr(Files, "test_" + name.replace("-", "_").replace(".", "_"), test)


add("flags", Trial("", {name: text for name, text in PATCHES.items() if "kubeproxy" not in name}, flags=FLAGS))
for each in CONFIGS:
    add(each.stem, fixed(each))
    for old in oracle.VERSIONS[1:] if each.stem in FOR_OTHERS else []:
        add(f"{old}_{each.stem}", fixed(each, old))
for seed in [*SEEDS, *MANY]:
    add(f"random_{seed}", random_configs.trial(seed), refusable=seed in REFUSED)
