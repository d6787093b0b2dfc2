"""What the tests of `reconfigure` and `certs rotate-ca` share."""

import json
import tempfile
import unittest
from contextlib import contextmanager
from pathlib import Path

from kclab import web
from kclab.balancer import ADDRESS as BALANCER
from kclab.cluster import Cluster
from kclab.parts.chosen import ETCD_STEP
from kclab.seed import bring_etcd_step
from kclab.settings import CONTROL_PLANES, GATEWAY, KUBERNETES
from kclab.systems import System
from live.clusters import booted, made, own_lab
from live.steady import WRITTEN_OBJECT, Steady, api_streams

SUMS = "find /etc/kubernetes /var/lib/kubelet/*.yaml /var/lib/kubelet/*.env -type f | sort | xargs sha256sum"


def sh(node, script):
    return node.exec(["sh", "-ec", script]).check().out


def kcluster(node, *words):
    return node.exec(["kcluster", *words], timeout=2400)


def result(node, *words):
    """What the command prints with -o json, checked against its schema."""
    return json.loads(kcluster(node, *words, "-o", "json").check().out)


def process(node, name):
    """Its process ID and command line."""
    return sh(node, f"pgrep -ax {name[:15]}")


def take_etcd_step(*control_planes):
    """What docs/upgrade.md asks for before several control planes are upgraded by hand."""
    for node in control_planes:
        bring_etcd_step(node)
        kcluster(node, "reconfigure", "node", f"--etcd-image-tag={ETCD_STEP}-0").check()


def install_haproxy(node):
    """On a node without a package source, from that of the nodes with ssh."""
    layers = System(ssh=True).folders()
    for pattern in ("liblua*", "libopentracing*", "haproxy*"):
        for package in (each for layer in layers for each in layer.glob(f"srv/packages/{pattern}.deb")):
            node.push(package, f"/root/packages/{package.name}")
    sh(node, "dpkg -i /root/packages/*.deb")


def move(node, address):
    sh(node, f"ip -4 address flush dev eth0; ip address add {address}/24 dev eth0; ip route add default via {GATEWAY}")


class Changes(unittest.TestCase):
    @classmethod
    def one_and_one(cls, lab, version=KUBERNETES):
        cls.cluster = made(cls, lab, version=version)
        cls.control, cls.worker = cls.nodes = [cls.cluster.control, booted(cls.cluster.lab, "cka-worker1", version)]
        cls.cluster.join(cls.worker)
        cls.cluster.wait_settled()

    @classmethod
    def three_control_planes(cls, name, version=KUBERNETES):
        lab = own_lab(cls, name)
        lab.balancer().up([lab.node(each) for each in CONTROL_PLANES])
        cls.control, cls.second, cls.third = cls.nodes = [booted(lab, each, version) for each in CONTROL_PLANES]
        cls.cluster = Cluster(lab, cls.control, endpoint=BALANCER)
        if code := cls.cluster.init(version):
            raise AssertionError(f"kcluster init ended with {code}")
        options = cls.cluster.share()
        for node in (cls.second, cls.third):
            cls.cluster.join(node, None, *options)

    @classmethod
    def three_and_one(cls, name):
        cls.three_control_planes(name)
        cls.worker = booted(cls.cluster.lab, "cka-worker1")
        cls.nodes.append(cls.worker)
        cls.cluster.join(cls.worker)
        cls.cluster.wait_settled()

    def stored(self, name="kubeadm-config"):
        return self.cluster.kubectl("-n", "kube-system", "get", "cm", name, "-o", "jsonpath={.data}").check().out

    def assert_refused(self, node, words, says, code=3):
        before = sh(node, SUMS)
        refused = kcluster(node, *words)
        self.assertIn(says, refused.err)
        self.assertEqual((refused.code, sh(node, SUMS)), (code, before), refused.err)

    def assert_kubeadm_accepts(self):
        self.cluster.wait_settled()
        self.assertNotIn("MISSING", sh(self.control, "kubeadm certs check-expiration"))
        sh(self.control, f"kubeadm upgrade plan {KUBERNETES} --ignore-preflight-errors=SystemVerification")

    @contextmanager
    def counted(self, address):
        """Clients on the worker ask meanwhile."""
        web.apply(self.cluster, WRITTEN_OBJECT)
        with tempfile.TemporaryDirectory() as folder:
            with Steady(self.worker, api_streams(self.cluster, address, Path(folder))) as steady:
                yield steady
            steady.tell()
