"""What a user waits for: from three blank machines to a working cluster, over one shared line."""

import re
import shlex
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack

from bench.changes import fresh_lab, time_until_ready
from bench.measure import line
from kclab import Node
from kclab.cluster import Cluster, configured
from kclab.settings import CACHE, CONTROL, KUBERNETES, PACKAGE, WORKERS
from kclab.shell import run
from kclab.systems import BARE, System
from live.changes import sh
from live.internet import DEBIAN_FROM_SERVER, Internet
from live.ssh_site import APPLY, Site
from live.systems_test import PREPARED
from servers import repository

MEGABITS = 100
MINOR = KUBERNETES.rpartition(".")[0]
SOURCE = f"https://{repository.KUBERNETES.format(minor=MINOR)}"
# Only a control plane gets kubectl, as with kcluster.
INSTALL = f"""sysctl -w net.ipv4.ip_forward=1
mkdir -p /etc/apt/keyrings; curl -fsS {SOURCE}/Release.key -o /etc/apt/keyrings/kubernetes.asc
echo 'deb [signed-by=/etc/apt/keyrings/kubernetes.asc] {SOURCE}/ /' >/etc/apt/sources.list.d/kubernetes.list
apt-get update; DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \\
  -o Dpkg::Options::=--force-confold containerd containernetworking-plugins kubelet kubeadm {{kubectl}}
containerd config dump | sed 's/SystemdCgroup = false/SystemdCgroup = true/; s/pause:3.6/pause:3.10.1/' >/root/config
mv /root/config /etc/containerd/config.toml; systemctl restart containerd"""


def publish_kubeadm(internet: Internet) -> None:
    folder = internet.served / repository.KUBERNETES.format(minor=MINOR)
    drop_in = "usr/lib/systemd/system/kubelet.service.d/10-kubeadm.conf"
    files = {"usr/bin/kubeadm": CACHE / f"bin/kubernetes-{KUBERNETES}/kubeadm", drop_in: PACKAGE / "kubelet" / drop_in}
    repository.pack(folder, "kubeadm", KUBERNETES[1:], files, "cri-tools")
    repository.sign(folder, internet.key)


def by_kcluster(site: Site) -> None:
    site.run(*APPLY, "--skip-check").check()


def by_kubeadm(site: Site) -> None:
    """As kubernetes.io describes it, but all machines install at once, and both workers join at once."""

    def ssh(node: Node, script: str) -> str:
        login = f"ssh -oStrictHostKeyChecking=accept-new ubuntu@{node.address}"
        return str(sh(site.laptop, f"{login} {shlex.quote(f'sudo sh -ec {shlex.quote(script)}')}"))

    first, *workers = site.nodes
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda node: ssh(node, INSTALL.format(kubectl="kubectl" * (node is first))), site.nodes))
        said = ssh(first, "kubeadm init --config /root/cluster.yaml")
        words = re.findall(r"(?:kubeadm join|--token|--discovery-token-ca-cert-hash) \S+", said)[-3:]
        join = " ".join([*words, "--ignore-preflight-errors=SystemVerification"])
        list(pool.map(lambda node: ssh(node, join), workers))
    Cluster(site.lab, first, "kubeadm").connect()


def measure(way: Callable[[Site], None]) -> float:
    with fresh_lab() as lab, ExitStack() as stack:
        site = Site(lab, ())
        system = System(BARE, ssh=True, tools=True)
        site.nodes = [site.enlist(lab.node(name).up(None, system)) for name in (CONTROL, *WORKERS)]
        internet = Internet(stack.callback, lab, site.nodes)
        keyring = internet.publish_debian()
        internet.publish_packages(KUBERNETES)
        internet.publish_images(KUBERNETES)
        publish_kubeadm(internet)
        for node in site.nodes:
            node.push(keyring, "/etc/apt/trusted.gpg.d/lab.gpg")
            node.push(PREPARED, "/etc/containerd/config.toml")
            sh(node, DEBIAN_FROM_SERVER)
        site.nodes[0].push(configured(site.nodes[0], KUBERNETES), "/root/cluster.yaml")
        shaping = ["tbf", "rate", f"{MEGABITS}mbit", "burst", "256kb", "latency", "50ms"]
        run(["tc", "-netns", lab.switch, "qdisc", "replace", "dev", "br0", "root", *shaping]).check()
        seconds = float(time_until_ready(site.cluster, site.nodes, lambda: way(site))[0])
        sent = re.findall(r"Sent (\d+)", run(["tc", "-s", "-netns", lab.switch, "qdisc", "show", "dev", "br0"]).out)
        print(f"{way.__name__}: {seconds:.0f} s, {int(sent[0]) / 1e6:.0f} MB downloaded", flush=True)
        return seconds


def first_cluster(rounds: int) -> str:
    ours, theirs = zip(*((measure(by_kcluster), measure(by_kubeadm)) for _ in range(rounds)), strict=True)
    return line("blank", "s", 0.6, {"kcluster": list(ours), "kubeadm": list(theirs)})
