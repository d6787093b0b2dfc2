"""The files and objects of versions that have ended, against their own kubeadm; only init's phases take them."""

import re
import shutil
import tempfile
import unittest
from pathlib import Path

from compare import oracle
from compare.objects import objects
from compare.tree import tree
from compare.trial import faults
from extent import long
from kclab.parts.versions import ENDED

CONFIG = """apiVersion: kubeadm.k8s.io/v1beta3
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: 192.168.1.20}
nodeRegistration: {name: control, criSocket: "unix:///run/c.sock"}
---
apiVersion: kubeadm.k8s.io/v1beta3
kind: ClusterConfiguration
kubernetesVersion: VERSION
controlPlaneEndpoint: api.example.test:6443
apiServer: {extraArgs: {audit-log-maxage: "3", authorization-mode: "Node,RBAC"}}
"""
PHASES = ["certs all", "kubeconfig all", "etcd local", "control-plane all", "kubelet-start"]
OBJECTS = re.compile("kubeadm-config|kubelet-config|coredns|kube-dns|kube-proxy")
# Go's empty fields; images, which differ between patch releases; and the checksums of both.
IMMATERIAL = re.compile(
    r"(?m)^ *(creationTimestamp: null|preferences: \{\}|.*component-config.hash.*)\n|/(etcd|coredns):.*"
)


def with_sorted_flags(text):
    return re.sub(r"(?m)(^    - --.*\n)+", lambda flags: "".join(sorted(flags[0].splitlines(keepends=True))), text)


def written(tool, root):
    oracle.run_phases(tool, root, PHASES)
    files = tree(root)
    if tool == oracle.KCLUSTER:
        said = "".join(
            oracle.done(tool, root, ["phase", each, "all", "--dry-run"]) for each in ("upload-config", "addon")
        )
    else:
        shutil.rmtree(root / "etc/kubernetes")
        said = re.sub(
            r"(?m)^\t", "", oracle.done(tool, root, ["--dry-run", "--skip-phases=preflight,wait-control-plane"])
        )
    found = files | {name: text for name, text in objects(said).items() if OBJECTS.search(name)}
    return {name: with_sorted_flags(IMMATERIAL.sub("", text)) for name, text in found.items()}


class Ended(unittest.TestCase):
    maxDiff = None

    @long
    def test_each_is_written_as_its_kubeadm_writes_it(self):
        for version in ENDED:
            with tempfile.TemporaryDirectory() as scratch:
                found = []
                for tool in (oracle.kubeadm(version), oracle.KCLUSTER):
                    root = Path(scratch, tool.name)
                    oracle.make_root(root, CONFIG.replace("VERSION", version))
                    (root / "etc/pki/ca-trust").mkdir(parents=True)
                    found.append(written(tool, root))
                self.assertEqual(faults(*found), "", version)
