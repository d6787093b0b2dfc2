"""The built-in network: its throughput between pods, and its service's cost."""

import json
import subprocess
import time
from ipaddress import ip_network
from itertools import islice
from statistics import median

from bench import applications
from bench.changes import fresh_lab
from bench.large import IDLE_SECONDS, IMAGES, SERVICE, service_usage
from kclab import web
from kclab.cluster import Cluster
from kclab.shell import run, wait
from live.changes import sh
from live.clusters import booted

SECONDS = 5
HAND_MADE, GOAL = "by hand, with offload", 0.95
BY_HAND = """ip link add vx0 address 02:00:00:00:00:0{own} type vxlan id 1 dstport 8472 local {local} nolearning
ethtool -K vx0 tx-checksum-ip-generic on >/dev/null; ip link set vx0 mtu 1450 up
ip address add 10.244.{own}.0/32 dev vx0
ip neighbour add 10.244.{peer}.0 lladdr 02:00:00:00:00:0{peer} dev vx0 nud permanent
bridge fdb add 02:00:00:00:00:0{peer} dev vx0 dst {remote}
ip route replace 10.244.{peer}.0/24 via 10.244.{peer}.0 dev vx0 onlink"""


def _choose(cluster, nodes, network, offload="true"):
    flag = f" --tunnel-checksum-offload={offload}" * (network == "vxlan")
    sh(cluster.control, f"kcluster init phase pod-network --pod-network {network}{flag}")
    for node in nodes:
        sh(node, "kcluster pod-network install")
    for node in nodes:  # now that each knows of the other's tunnel
        sh(node, "kcluster pod-network sync")


def _gigabits(cluster, nodes):
    """From the first node's pod to the second's."""
    inside = []
    for node in nodes:
        (pid,) = (pid for pid in run(["pgrep", "-x", "web"]).out.split() if node.groups.has(int(pid)))
        inside.append(["nsenter", "--net", "--target", pid, "iperf3"])
    (address,) = web.addresses(cluster, nodes[1].name)
    with subprocess.Popen([*inside[1], "--server", "--one-off", "--forceflush"], stdout=subprocess.PIPE) as server:
        server.stdout.readline()
        report = run([*inside[0], "--client", address, "--time", str(SECONDS), "--json"]).check().out
        server.communicate()
    return json.loads(report)["end"]["sum_received"]["bits_per_second"] / 1e9


def _by_hand(cluster, nodes):
    _choose(cluster, nodes, "bridge")
    for own, node in enumerate(nodes):
        script = BY_HAND.format(own=own, peer=1 - own, local=node.address, remote=nodes[1 - own].address)
        sh(node, f"systemctl stop {SERVICE}; {script}")
    try:
        return _gigabits(cluster, nodes)
    finally:
        for node in nodes:
            sh(node, "ip link delete vx0")


def _round(cluster, nodes):
    def built_in(*choice):
        _choose(cluster, nodes, *choice)
        return _gigabits(cluster, nodes)

    return {
        "vxlan": built_in("vxlan"),
        HAND_MADE: _by_hand(cluster, nodes),
        "vxlan without offload": built_in("vxlan", "false"),
        "bridge": built_in("bridge"),
    }


def _usage_with(cluster, count):
    """Adds copies of a real Node until there are that many, each with a pod range and a tunnel."""
    real = cluster.objects("nodes")
    ranges = list(islice(ip_network("10.244.128.0/17").subnets(new_prefix=28), count))
    copies = [
        {
            "apiVersion": "v1",
            "kind": "Node",
            "metadata": {"name": f"copy{n}", "annotations": {"kcluster/vxlan": "4789 1450"}},
            "spec": {"podCIDRs": [str(ranges[n])]},
            "status": real[0]["status"]
            | {"images": IMAGES, "addresses": [{"type": "InternalIP", "address": f"172.16.{n // 200}.{n % 200 + 1}"}]},
        }
        for n in range(len(real), count)
    ]
    node = cluster.control
    applications.create(cluster, copies)
    wait("their routes", 600, lambda: sh(node, "ip route show proto 107").count("\n") == count - 1, 1)
    before, _ = service_usage(node)
    time.sleep(IDLE_SECONDS)
    after, resident = service_usage(node)
    return f"service with {count} nodes: idle {(after - before) / IDLE_SECONDS:.2%} of a core, {resident:.0f} MB"


def throughput(rounds):
    with fresh_lab() as lab:
        cluster = Cluster(lab, booted(lab))
        cluster.init()
        nodes = [cluster.control, booted(lab, "cka-worker1")]
        cluster.join(nodes[1])
        cluster.wait_settled()
        _choose(cluster, nodes, "vxlan")  # so that the pods have the tunnel's MTU
        for node in nodes:
            web.bring(node)
            web.serve(cluster, node.name, node)
        taken = [_round(cluster, nodes) for _ in range(rounds)]
        speeds = {name: median(each[name] for each in taken) for name in taken[0]}
        lines = [f"{name}: {speed:.2f} Gbit/s, ratio {speeds['vxlan'] / speed:.2f}" for name, speed in speeds.items()]
        lines[list(speeds).index(HAND_MADE)] += f" (goal: at least {GOAL})"
        _choose(cluster, nodes, "vxlan")
        # It would mark the copies as lost, and give each a kube-proxy.
        sh(cluster.control, "mv /etc/kubernetes/manifests/kube-controller-manager.yaml /root; pkill -x kube-controller")
        return "\n".join([*lines, *(_usage_with(cluster, count) for count in (100, 1000))])
