"""`status` and the bridge network's service in a cluster of 1,000 Nodes, copied from a real one."""

import re
import time
from statistics import median

from bench import applications
from bench.changes import fresh_lab
from kclab.cluster import Cluster
from kclab.shell import wait
from live.changes import sh
from live.clusters import booted

NODES = 1000
SERVICE = "kcluster-pod-network"
IDLE_SECONDS = 30
# A kubelet lists up to 50 images, which are most of a real Node.
IMAGES = [{"names": [f"r.example/app{n}@sha256:{n:064}", f"r.example/app{n}:v1"], "sizeBytes": n} for n in range(50)]


def _create(cluster, status, numbers, address):
    nodes = [
        {
            "apiVersion": "v1",
            "kind": "Node",
            "metadata": {"name": f"copy{n}"},
            "spec": {"podCIDRs": [f"10.244.{n}.0/24"] if address else []},
            "status": status
            | {"images": IMAGES, "addresses": [{"type": "InternalIP", "address": address}] if address else []},
        }
        for n in numbers
    ]
    applications.create(cluster, nodes)


def _route_delay(cluster, status, number):
    """From the moment that the Node exists."""
    _create(cluster, status, [number], f"192.168.1.{number}")
    began = time.monotonic()
    wait("its route", 30, lambda: bool(sh(cluster.control, f"ip route show 10.244.{number}.0/24")), 0.01)
    return time.monotonic() - began


def service_usage(node):
    """Its CPU seconds, those of iptables included, and its resident MB."""
    pid = sh(node, f"systemctl show --value -p MainPID {SERVICE}").strip()
    ticks = sum(map(int, sh(node, f"cut -d' ' -f14-17 /proc/{pid}/stat").split()))
    return ticks / 100, int(re.search(r"VmRSS:\s+(\d+)", sh(node, f"cat /proc/{pid}/status"))[1]) / 1000


def _status(node):
    """Seconds, peak MB and lines."""
    began = time.monotonic()
    sample = "while grep VmHWM /proc/$!/status; do sleep 0.01; done; wait $!"
    samples = sh(node, f"kcluster status --timeout=2s >/root/status & {sample}")
    took = time.monotonic() - began
    return took, int(re.findall(r"(\d+) kB", samples)[-1]) / 1000, node.read("/root/status").count(b"\n")


def cluster(rounds):
    with fresh_lab() as lab:
        made = Cluster(lab, booted(lab))
        made.init()
        made.wait_settled()
        # It would mark the copies as lost, and give each a kube-proxy.
        sh(made.control, "mv /etc/kubernetes/manifests/kube-controller-manager.yaml /root; pkill -x kube-controller")
        status = made.objects("nodes")[0]["status"]
        _create(made, status, range(NODES, 2 * NODES), "")
        delay = median(_route_delay(made, status, 100 + n) for n in range(rounds))
        before, _ = service_usage(made.control)
        time.sleep(IDLE_SECONDS)
        after, resident = service_usage(made.control)
        seconds, peak, lines = map(median, zip(*(_status(made.control) for _ in range(rounds)), strict=True))
    idle = (after - before) / IDLE_SECONDS
    return (
        f"bridge service: a route after {delay:.2f} s; idle {idle:.2%} of a core, {resident:.0f} MB\n"
        f"status of {NODES} nodes: {lines:.0f} lines, {peak:.0f} MB, {seconds:.1f} s"
    )
