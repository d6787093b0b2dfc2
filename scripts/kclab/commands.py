"""scripts/lab's commands: each takes the parsed command line and gives an exit code."""

import os
import subprocess
import sys
import time
from argparse import Namespace
from collections.abc import Sequence
from pathlib import Path

from kclab import balancer, host, web
from kclab.cluster import Cluster
from kclab.lab import Lab
from kclab.parts import groups
from kclab.parts.chosen import for_a_new_lab
from kclab.parts.versions import CURRENT, PREBUILT
from kclab.progress import activity
from kclab.seed import seed, use_own_sandbox
from kclab.settings import CONTROL, CONTROL_PLANES, LABS, REPOSITORY, WORKERS
from kclab.shell import LabError, say, wait
from kclab.systems import BUILT, System, runtime_for

_THINGS_TO_TRY = """
Try these:
  {lab} node exec {node} kcluster status
  {lab} node exec {node} sh -c 'systemctl stop kubelet; kcluster doctor; systemctl start kubelet'
  {lab} node exec {node} kcluster etcd backup /root/backup.tar
"""
_WAYS_IN = """
kubectl:              {lab} kubectl get pods -A
a shell on the node:  {lab} node exec {node}
remove the lab:       {lab} down"""


def up(chosen: Namespace) -> int:
    began = time.time()
    host.prepare()
    lab = Lab(chosen.lab)
    version, system = _node_kind(lab, chosen)
    if version in PREBUILT and not chosen.version:
        say(f"this lab runs Kubernetes {version} from conda-forge, which needs no compiling; for {CURRENT} "
            f"(a larger download, and more to compile): {_typed(lab)} down; {_typed(lab)} up --version {CURRENT}")
    control_planes, workers = CONTROL_PLANES[: chosen.control_planes], WORKERS[: chosen.workers]
    if not chosen.no_build:
        host.build(chosen.tool == "kcluster", _groups(version, system), system)
    for name in (*control_planes, *workers):
        _boot(lab, name, version, system)
    cluster = _balanced(lab, chosen.tool, control_planes)
    say("the nodes share this machine's clock and cgroups; warnings about those, or the runtime's age, do no harm here")
    say(f"{' '.join(cluster.init_command())}")
    with activity(f"{chosen.tool} init"):
        # Its token is deleted at the end, so its join command would not work.
        code = cluster.init(version, Path(chosen.config) if chosen.config else None, "--skip-token-print")
    if code:
        raise LabError(f"{chosen.tool} init: exit {code}", f"{_typed(lab)} node exec {CONTROL}")
    _add_control_planes(cluster, control_planes[1:])
    for name in workers:
        _add_worker(cluster, name)
    _complete(cluster, began)
    _serve(cluster, workers or (CONTROL,))
    _show(cluster)
    hints = (_THINGS_TO_TRY if chosen.tool == "kcluster" else "") + _WAYS_IN
    print(hints.format(lab=_typed(lab), node=CONTROL))
    return 0


def _node_kind(lab: Lab, chosen: Namespace) -> tuple[str, System]:
    """Without --version a lab keeps the version of its first node, whatever has been built since."""
    version = chosen.version or lab.node(CONTROL).first_version() or for_a_new_lab()
    return version, System(chosen.runtime or runtime_for(version), chosen.resolved)


def _balanced(lab: Lab, tool: str, control_planes: Sequence[str]) -> Cluster:
    """With more than one control plane the cluster goes by the balancer before them."""
    if len(control_planes) == 1:
        return Cluster(lab, lab.node(CONTROL), tool)
    lab.balancer().up([lab.node(name) for name in control_planes])
    say(f"haproxy listens at {balancer.ADDRESS}")
    return Cluster(lab, lab.node(CONTROL), tool, balancer.ADDRESS)


def _add_control_planes(cluster: Cluster, names: Sequence[str]) -> None:
    options = cluster.share() if names else []
    for name in names:
        say(f"{cluster.tool} join --control-plane on {name}")
        cluster.join(cluster.lab.node(name), None, *options)


def _serve(cluster: Cluster, names: Sequence[str]) -> None:
    """A web server on each of these nodes, behind a Service that every node reaches."""
    for name in names:
        node = cluster.lab.node(name)
        web.bring(node)
        web.serve(cluster, f"web-{name}", node)
    address = web.service(cluster)
    for item in cluster.objects("nodes"):
        node = cluster.lab.node(item["metadata"]["name"])
        wait(f"the web server's answer at {address} to {node.name}", 30,
             lambda n=node: web.ask_from(n, address, 80).startswith("web-"), 0.2)
        say(f"{node.name} reaches the web server through Service web ({address})")


def join(chosen: Namespace) -> None:
    began = time.time()
    lab = Lab(chosen.lab)
    cluster = Cluster(lab, lab.node(CONTROL), chosen.tool)
    _boot(lab, chosen.name, *_node_kind(lab, chosen))
    _add_worker(cluster, chosen.name)
    _complete(cluster, began)
    _show(cluster)


def _add_worker(cluster: Cluster, name: str) -> None:
    say(f"{cluster.tool} join on {name}")
    cluster.join(cluster.lab.node(name))


def _boot(lab: Lab, name: str, version: str, system: System) -> None:
    with activity(f"booting {name}"):
        node = lab.node(name).up(version, system)
        seed(node, version)
        use_own_sandbox(node, version)
    say(f"{name} runs at {node.address} and has Kubernetes {version}")


def _complete(cluster: Cluster, began: float) -> None:
    cluster.connect()
    cluster.wait_ready()
    cluster.spread_dns()
    cluster.delete_tokens(since=began)
    say("CoreDNS answers")


def _show(cluster: Cluster) -> None:
    for words in (("nodes", "-o", "wide"), ("pods", "--all-namespaces")):
        print("\n" + cluster.kubectl("get", *words).check().out, end="")


def _groups(version: str, system: System) -> list[str]:
    if version not in groups.VERSIONS:
        raise LabError(f'the lab has no Kubernetes version "{version}"', f"one of {', '.join(groups.VERSIONS)}")
    return [version, "network", *(["containerd"] if system.runtime == BUILT else [])]


def _typed(lab: Lab) -> str:
    """How this user begins a command for that lab."""
    sudo = "sudo " if os.environ.get("SUDO_USER") else ""
    return f"{sudo}scripts/lab" + ("" if lab.name == Lab().name else f" --lab {lab.name}")


def seed_node(chosen: Namespace) -> None:
    seed(Lab(chosen.lab).node(chosen.name), chosen.version)


def kubectl(chosen: Namespace) -> int:
    kubeconfig = "--kubeconfig=/etc/kubernetes/admin.conf"
    return Lab(chosen.lab).node(CONTROL).attach(["kubectl", kubeconfig, *chosen.words])


def parts(chosen: Namespace) -> int:
    return subprocess.run([sys.executable, "-m", "kclab.parts", *chosen.groups]).returncode


def machine(chosen: Namespace) -> int:
    return subprocess.run([str(REPOSITORY / "scripts/test"), "machine"]).returncode


def routes(chosen: Namespace) -> None:
    lab = Lab(chosen.lab)
    Cluster(lab, lab.node(CONTROL), "kubeadm").connect()


def status(chosen: Namespace) -> None:
    """Every lab, as a forgotten one costs memory whoever started it."""
    print(f"{'LAB':<11} {'NODE':<15} {'ADDRESS':<16}STATE")
    for folder in sorted(path for path in LABS.glob("*") if path.is_dir()):
        for node in Lab(folder.name).nodes():
            print(f"{folder.name:<11} {node.name:<15} {node.address:<16}{node.state()}")


def down(chosen: Namespace) -> None:
    lab = Lab(chosen.lab)
    lab.down()
    say(f"nothing is left of lab {lab.name}")
