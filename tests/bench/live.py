"""A first control plane on a fresh node, with and without its images, and the bound that etcd and the API server set."""

from __future__ import annotations

import json
import time
from contextlib import ExitStack
from datetime import datetime
from functools import cache
from statistics import median

from bench.measure import line
from kclab import Lab, Node, cni
from kclab.cluster import Cluster, configured
from kclab.registry import serving
from kclab.seed import seed
from kclab.settings import CONTROL, KUBERNETES
from kclab.shell import run, wait

LAB = "bench"
CONFIG = "/root/cluster.yaml"
MEGABITS = 100  # of the link to the registry
ASK_SECONDS = 0.02  # between two questions for readiness


def _fresh_node(tool: str) -> tuple[Lab, Node]:
    lab = Lab(LAB)
    lab.down()
    node = lab.node(CONTROL).up(KUBERNETES)
    seed(node, KUBERNETES)
    return lab, _equipped(node, tool)


def _equipped(node: Node, tool: str) -> Node:
    Cluster(Lab(LAB), node, tool).equip(node)
    node.push(configured(node, KUBERNETES), CONFIG)
    return node


def _first_cluster(tool: str, network: bool, pulls: bool) -> tuple[float, float]:
    """Seconds until init returns, and until the cluster's DNS answers; without a network the latter is 0."""
    with ExitStack() as stack:
        stack.callback(Lab(LAB).down)
        if pulls:
            Lab(LAB).down()
            registry = stack.enter_context(serving(Lab(LAB), KUBERNETES))
            registry.limit(MEGABITS)
            node = _equipped(registry.node(CONTROL), tool)
        else:
            node = _fresh_node(tool)[1]
        cluster = Cluster(Lab(LAB), node, tool)
        if network and tool == "kubeadm":
            cni.write(node, "10.244.0.0/24")
        began = time.perf_counter()
        node.exec(cluster.init_command() if network else [tool, "init", "--config", CONFIG]).check()
        returned = time.perf_counter() - began
        if not network:
            return returned, 0
        wait("an answer from CoreDNS", 120, lambda: bool(cluster.resolve()))
        return returned, time.perf_counter() - began


def _table(rounds: int, pulls: bool, goals: tuple[float, float], least: float) -> str:
    """kubeadm's init does not wait for the network, so one run serves for both comparisons."""
    ways = (("kcluster", False), ("kcluster", True), ("kubeadm", True))
    runs = [[_first_cluster(tool, network, pulls) for tool, network in ways] for _ in range(rounds)]
    plain, bridged, theirs = zip(*runs, strict=True)
    name = "pull" if pulls else "init"
    rows = ((name, plain, 0, goals[0]), (f"{name}-net", bridged, 0, None), (f"{name}-dns", bridged, 1, goals[1]))
    return "\n".join(
        line(title, "s", goal, {"kcluster": [t[i] for t in ours], "kubeadm": [t[i] for t in theirs]})
        + f"  bound {least:.2f}"
        for title, ours, i, goal in rows
    )


def init(rounds: int) -> str:
    """With the images present. The bound is the time from the kubelet's start to /readyz."""
    return _table(rounds, False, (0.95, 0.3), start_time(rounds))


def pull(rounds: int) -> str:
    """From a registry. The bound adds the transfer of the images without which no API server starts."""
    lab = Lab(LAB)
    with serving(lab, KUBERNETES) as registry:
        transfer = sum(map(registry.size, ("pause", "etcd", "kube-apiserver"))) * 8 / (MEGABITS * 1e6)
    return _table(rounds, True, (0.85, 0.35), transfer + start_time(rounds))


def _stop_everything(node: Node) -> None:
    """No kubelet, no container, no data of etcd: only the files of the control plane stay."""
    node.exec(["systemctl", "stop", "kubelet"]).check()
    ctr = ["ctr", "-n", "k8s.io"]
    for task in node.exec([*ctr, "tasks", "ls", "-q"]).check().out.split():
        node.exec([*ctr, "tasks", "kill", "-s", "KILL", task])
        node.exec([*ctr, "tasks", "rm", "-f", task])
    for container in node.exec([*ctr, "containers", "ls", "-q"]).check().out.split():
        node.exec([*ctr, "containers", "rm", container])
    node.exec(["systemctl", "restart", "containerd"]).check()
    node.exec(["rm", "-rf", "/var/lib/etcd/member"]).check()


def _until_ready(node: Node) -> float:
    ask = ["ip", "netns", "exec", node.full_name, "curl", "-sk", "--max-time", "1",
           f"https://{node.address}:6443/readyz"]
    began = time.perf_counter()
    node.exec(["systemctl", "start", "kubelet"]).check()
    while run(ask).out != "ok":
        time.sleep(ASK_SECONDS)
    return time.perf_counter() - began


def _until_leading(node: Node, after_api: bool) -> float:
    """Until both managers have renewed their new leases once, as init demands. With `after_api`, they only get their
    manifests when the API is ready, and so never have to retry."""
    manifests = "/etc/kubernetes/manifests"
    managers = ("kube-controller-manager", "kube-scheduler")
    names = " ".join(f"{name}.yaml" for name in managers)
    if after_api:
        node.exec(["sh", "-c", f"cd {manifests}; mv {names} /root"]).check()
    began = time.perf_counter()
    _until_ready(node)
    if after_api:
        node.exec(["sh", "-c", f"cd /root; mv {names} {manifests}"]).check()

    def has_renewed(name: str) -> bool:
        url = f"https://{node.address}:6443/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/{name}"
        spec = json.loads(node.exec(["curl", "-sk", "--cert", "/root/admin.pem", url]).out or "{}").get("spec", {})
        since, renewed = (datetime.fromisoformat(spec.get(key, "2000-01-01")) for key in ("acquireTime", "renewTime"))
        return (renewed - since).total_seconds() >= 2

    for name in managers:
        wait(name, 60, lambda name=name: has_renewed(name), 0.2)
    return time.perf_counter() - began


def leaders_bound(rounds: int) -> str:
    """From the kubelet's start, with every file already there, and without kcluster."""
    lab, node = _fresh_node("kcluster")
    try:
        node.exec(["kcluster", "init", "--config", CONFIG]).check()
        pem = "awk '/client-.*-data/ { print $2 }' /etc/kubernetes/super-admin.conf | base64 -d >/root/admin.pem"
        node.exec(["sh", "-c", pem]).check()
        taken: dict[bool, list[float]] = {False: [], True: []}
        for after_api in [False, True] * rounds:
            _stop_everything(node)
            taken[after_api].append(_until_leading(node, after_api))
        return f"until the managers lead: {median(taken[False]):.1f} s; started after the API: {median(taken[True]):.1f} s"
    finally:
        lab.down()


@cache
def _start_times(rounds: int) -> list[float]:
    """From the kubelet's start to /readyz with every file already there: no init can be faster."""
    lab, node = _fresh_node("kcluster")
    try:
        node.exec(["kcluster", "init", "--config", CONFIG]).check()
        taken = []
        for _ in range(rounds):
            _stop_everything(node)
            taken.append(_until_ready(node))
        return taken
    finally:
        lab.down()


def start_time(rounds: int) -> float:
    return median(_start_times(rounds))


def bound(rounds: int) -> str:
    taken = _start_times(rounds)
    return f"bound     {median(taken):>10.2f} s   kubelet's start to /readyz, all files there " \
           f"({min(taken):.2f} to {max(taken):.2f})"
