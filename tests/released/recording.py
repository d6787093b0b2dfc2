"""What a released kcluster left on a node, kept in the archives beside this file.

Each directory of an archive is a state: a node's files as a power cut would have left them. `scripts/record-release`
makes them. Their keys belong to clusters that existed only in the lab.
"""

import json
import tempfile
from pathlib import Path

from kclab.parts import chosen
from kclab.parts.versions import SECOND_RELEASE, THIRD_RELEASE
from kclab.settings import KCLUSTER
from kclab.shell import run, wait
from live.changes import sh
from servers import repository

# These were recorded with both choices of Kubernetes. The others have only the prebuilt one, which serves for both.
RECORDED_TWICE = (SECOND_RELEASE, THIRD_RELEASE)
UNDONE, HOOKED = "/root/undone", "/root/hooked"  # a user's phase and a hook leave these
KEY = "--key-file /root/key"
INIT = "init --config /root/cluster.yaml --pod-network bridge --encrypt-secrets"
CHANGE = "reconfigure apply --yes --set scheduler.extraArgs.v=3"
ROTATE = "certs rotate-ca --yes --ignore-workloads"
REBOOT = [
    "reboot",
    "--file",
    "/root/machines.yaml",
    "--yes",
    "--accept-new-host-keys",
    "--if-needed",
    "--run",
    "sleep 1",
]
# The keys of a Machines file that use the bundle of version 2, which has this image and this manifest.
BUNDLED_IMAGE, BUNDLED_MANIFEST = "registry.k8s.io/example/tool:1", "https://raw.githubusercontent.com/example/a.yaml"
WITH_BUNDLE = {
    "install": "bundle site.tar",
    "bundle": {
        "publicKey": "sign.pub",
        "aptMirrors": repository.DEBIAN_BY_HTTPS,
        "images": [BUNDLED_IMAGE],
        "excludeImages": [f"registry.k8s.io/{name}" for name in ("kube-", "etcd", "coredns", "pause")],
    },
    "addons": [{"name": "bundled", "manifests": [BUNDLED_MANIFEST]}],
}


def upgrade_to(version: str) -> str:
    return f"upgrade apply {version} --yes --ignore-preflight-errors=SystemVerification"


def archive(commit: str) -> Path:
    """The one for the chosen Kubernetes."""
    prebuilt = chosen.NAME == chosen.PREBUILT and commit in RECORDED_TWICE
    return Path(__file__).with_name(f"{commit}{'-prebuilt' * prebuilt}.tar.xz")


class Recording:
    """Unpacked until the end of the test's class. The release ran Kubernetes `old`, and upgraded to `new`."""

    def __init__(self, test, commit):
        self.directory = Path(test.enterClassContext(tempfile.TemporaryDirectory()))
        run(["tar", "-xf", str(archive(commit)), "-C", str(self.directory)]).check()
        self.old, self.new = json.loads((self.directory / "versions.json").read_text())

    def copy(self, state, node):
        packed = run(["tar", "--sparse", "-cC", str(self.directory / state), "."]).check().raw
        node.exec(["tar", "-xC", "/", "--no-overwrite-dir"], packed).check()

    def boot(self, state, node, program="/usr/bin/kcluster"):
        """A new node starts from that state, with today's kcluster installed."""
        sh(node, "systemctl stop kubelet")
        self.copy(state, node)
        node.push(KCLUSTER, program, "0755")
        node.kill()
        node.up()


def await_control_plane(cluster):
    """The stored pods are ready already, so this waits for the containers that run now."""

    def runs():
        running = sh(cluster.control, "ctr -n k8s.io tasks ls -q").split()
        pods = cluster.objects("pods", "-n", "kube-system", "-l", "tier=control-plane")
        statuses = [each for pod in pods for each in pod["status"].get("containerStatuses", [])]
        return sum(each["ready"] and each["containerID"].split("//")[1] in running for each in statuses) == 4

    wait("the control plane", 120, runs, 1)
