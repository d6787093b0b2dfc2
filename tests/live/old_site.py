"""A cluster that an old kubeadm has made on Debian 12's containerd 1.6, and servers with all that its upgrade needs."""

import json
import re

from kclab.cluster import Cluster, configured
from kclab.parts.versions import ENDED, ETCDS_ON_PATH, PATH
from kclab.settings import API_PORT, CACHE
from kclab.shell import wait
from kclab.systems import System
from live.changes import sh
from live.clusters import booted
from live.internet import Internet
from live.protected_site import ProtectedSite
from live.ssh_site import FILE
from servers import registry, repository

OLD_SYSTEM = System("debian12", ssh=True)


class OldSite(ProtectedSite):
    """Its file is the text that `config print machines` has printed."""

    def __init__(self, add_cleanup, lab, names, version=ENDED[0], without_images=(), path=PATH, etcds=ETCDS_ON_PATH):
        super().__init__(lab, names, version)
        self.text = ""
        self.internet = Internet(add_cleanup, lab, self.nodes)
        for node in self.nodes:
            sh(node, "systemctl restart containerd")  # to read the certificate
        self.internet.publish_images(*(each for each in (version, *path) if each not in without_images))
        for etcd in etcds:
            registry.publish_image(self.internet.served, CACHE / f"images/etcd-{etcd}.tar")
        self.create(version)

    def add(self, name):
        return self.enlist(booted(self.lab, name, self.version, OLD_SYSTEM))

    def endpoint(self):
        return f"{self.nodes[0].address}:{API_PORT}" if len(self.named("control-plane")) > 1 else ""

    def configuration(self, version):
        return configured(self.nodes[0], version, endpoint=self.endpoint()).decode()

    def create(self, version):
        first, *others = self.nodes
        text = self.configuration(version)
        options = []
        if version < "v1.31":  # its preflight needs crictl, which the lab lacks
            options = ["--skip-phases=preflight"]
            text = text.replace("kind: InitConfiguration", "kind: InitConfiguration\nskipPhases: [preflight]")
            text = re.sub(r"encryptionAlgorithm:.*\n", "", text).replace("v1beta4", "v1beta3")
        config = self.lab.folder / "kubeadm.yaml"
        config.write_text(text)
        self.cluster = Cluster(self.lab, first, "kubeadm", self.endpoint())
        assert self.cluster.init(version, config) == 0
        for node in others:
            self.cluster.join(node, None, *options, *(self.cluster.share() if "control" in node.name else ()))
        self.cluster.connect()
        self.cluster.wait_settled()
        Cluster(self.lab, first).equip(first)

    def publish_containerd(self):
        runc = self.lab.folder / "runc"
        runc.write_bytes(self.nodes[0].read("/usr/sbin/runc"))
        repository.publish_containerd(self.internet.served, self.internet.key, runc)

    def describe(self):
        self.text = sh(self.nodes[0], "SUDO_USER=ubuntu kcluster config print machines")

    def aim_at(self, version):
        """The lab has other patch releases than the newest."""
        self.text = re.sub(r"kubernetesVersion: .*", f"kubernetesVersion: {version}", self.text)
        self.add_line("Machines", f"intermediateVersions: {json.dumps(PATH[:-1])}")

    def add_line(self, kind, line):
        if line not in self.text:
            self.text = self.text.replace(f"kind: {kind}\n", f"kind: {kind}\n{line}\n")

    def write(self):
        self.laptop.push(self.text.encode(), FILE)

    def versions(self, of="kubeletVersion"):
        return {node["status"]["nodeInfo"][of] for node in self.cluster.objects("nodes")}

    def server_versions(self):
        manifests = [
            sh(node, "cat /etc/kubernetes/manifests/kube-apiserver.yaml") for node in self.named("control-plane")
        ]
        return {re.search(r"kube-apiserver:(\S+)", text)[1] for text in manifests}

    def add_flags(self, component, *flags):
        """By hand, on the first control plane."""
        node = self.nodes[0]
        lines = "\\n".join(f"    - {flag}" for flag in flags)
        sh(node, f"sed -i '/- {component}$/a\\{lines}' /etc/kubernetes/manifests/{component}.yaml")
        wait(f"the edited {component}", 90, lambda: node.exec(["pgrep", "-f", f"^{component} {flags[0]}"]).ok, 1)
        wait("the API", 90, lambda: self.cluster.kubectl("get", "nodes").ok, 1)
