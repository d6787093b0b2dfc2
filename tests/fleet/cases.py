"""Every changing command with -f, with a situation in which it has work to do. Each is held to the laws of laws.py."""

import json
import re
from collections.abc import Callable
from dataclasses import dataclass

from fleet.simulation import APPLY, NEW, OLD, Fleet, blank_fleet, running_fleet, small_fleet

PKI = "/etc/kubernetes/pki"
MARKER = "/api/v1/namespaces/default/configmaps/after-the-backup"
BACKUP = "/root/backup.tar"
RESTORE = ("etcd", "restore", BACKUP, "--yes", "--skip-check")
BALANCER = "https://127.0.0.1:7445"
CONTROL_PLANES = ("c1", "c2", "c3")


@dataclass(frozen=True)
class Case:
    words: tuple[str, ...]
    observe: Callable[[Fleet], object]  # what the command changes, for each machine
    goal: object = None  # None: each machine's value must differ from the one before
    prepare: Callable[[Fleet], object] = lambda fleet: None
    start: Callable[[], Fleet] = running_fleet
    stops_etcd: bool = False  # on all control planes at once, as its plan says
    nothing_left: str = "\0"  # in the error of a second run, if the first had finished
    returning_worker_needs_it_again: bool = False  # no `apply` can stand in for it


def on_control_planes(path):
    return lambda fleet: {name: fleet.read(name, path) for name in CONTROL_PLANES}


def versions(fleet):
    kubelets = {node["status"]["nodeInfo"]["kubeletVersion"] for node in fleet.nodes().values()}
    images = [machine["pods"].get("kube-apiserver") for machine in fleet.machines().values()]
    images += [pod["image"] for pod in kube_proxy_pods(fleet).values()]
    return kubelets | {image.rpartition(":")[2] for image in images if image}


def membership(fleet):
    return sorted(fleet.nodes()), sorted(fleet.machines()["c1"]["members"])


def encrypting_servers(fleet):
    manifests = on_control_planes("/etc/kubernetes/manifests/kube-apiserver.yaml")(fleet)
    return sum("--encryption-provider-config=" in text for text in manifests.values())


def own_backups(fleet, name):
    listed = fleet.run("etcd", "backups", "-o", "json", on=name)
    return [each["file"] for each in json.loads(listed.out)["backups"]] if listed.exit == 0 else []


def fragment(fleet):
    for name in CONTROL_PLANES:
        fleet.request(do="set", on=name, etcd_free_bytes=2**28)


def free_bytes(fleet):
    return sum(machine["etcdFreeBytes"] for machine in fleet.machines().values())


def kube_proxy_pods(fleet):
    """By node, the image and the API server that each has started with."""
    pods = fleet.api("/api/v1/namespaces/kube-system/pods?labelSelector=k8s-app%3Dkube-proxy")["items"]
    return {pod["spec"]["nodeName"]: pod["metadata"]["annotations"] for pod in pods}


def servers_in_use(fleet):
    kubelets = (fleet.read(name, "/etc/kubernetes/kubelet.conf") for name in fleet.nodes() if name.startswith("w"))
    servers = {re.search(r"server: (\S+)", text)[1] for text in kubelets}
    return servers | {pod["server"] for pod in kube_proxy_pods(fleet).values()}


def add_control_planes(fleet):
    for name in ("c2", "c3"):
        fleet.add(name, "control-plane")
    fleet.file["machines"].sort(key=lambda machine: machine["name"])


def grow(fleet):
    fleet.add("c4", "control-plane")
    fleet.add("w3", "worker")
    fleet.file["machines"].sort(key=lambda machine: machine["name"])


def upgrade(fleet):
    fleet.cluster["kubernetesVersion"] = NEW
    fleet.run(*APPLY).check()
    fleet.cluster["kubernetesVersion"] = OLD


def back_up_and_write(fleet):
    fleet.run("etcd", "backup", BACKUP, "--no-encrypt").check()
    fleet.api(MARKER.rpartition("/")[0], "POST", {"metadata": {"name": MARKER.rpartition("/")[2]}})


def restore(fleet):
    back_up_and_write(fleet)
    assert fleet.run(*RESTORE).exit == 0


def replace_control_planes(fleet):
    back_up_and_write(fleet)
    for name in CONTROL_PLANES:
        fleet.destroy(name)
        fleet.add(name.replace("c", "n"), "control-plane")
    fleet.file["machines"].sort(key=lambda machine: machine["name"])


def lose_the_quorum(fleet):
    back_up_and_write(fleet)
    for name in CONTROL_PLANES[1:]:
        fleet.reinstall(name, name, "control-plane")


def enable_encryption(fleet):
    fleet.run("encryption", "enable").check()


CASES = {
    "create": Case(APPLY, membership, (["c1", "c2", "c3", "w1", "w2"], ["c1", "c2", "c3"]), start=blank_fleet),
    "grow": Case(APPLY, membership, (["c1", "c2", "c3", "c4", "w1", "w2", "w3"], ["c1", "c2", "c3", "c4"]), grow),
    "balance": Case(APPLY, servers_in_use, {BALANCER}, add_control_planes, start=small_fleet),
    "prune": Case(
        (*APPLY, "--prune"),
        membership,
        (["c1", "c2", "w1"], ["c1", "c2"]),
        lambda fleet: (fleet.drop("c3"), fleet.drop("w2")),
    ),
    "reconfigure": Case(
        APPLY,
        on_control_planes("/etc/kubernetes/manifests/etcd.yaml"),
        prepare=lambda fleet: fleet.cluster.update(
            etcd={"local": {"extraArgs": [{"name": "quota-backend-bytes", "value": "4000000000"}]}}
        ),
    ),
    "upgrade": Case(APPLY, versions, {NEW}, lambda fleet: fleet.cluster.update(kubernetesVersion=NEW)),
    "rollback": Case(
        ("upgrade", "rollback", "--yes"), versions, {OLD}, upgrade, nothing_left="no upgrade to roll back"
    ),
    "reboot": Case(
        ("reboot", "--yes"),
        lambda fleet: {name: node["status"]["nodeInfo"]["bootID"] for name, node in fleet.nodes().items()},
    ),
    "renew": Case(("certs", "renew", "all"), on_control_planes(f"{PKI}/etcd/server.crt")),
    "recover": Case(
        ("certs", "recover"),
        on_control_planes(f"{PKI}/apiserver.crt"),
        prepare=lambda fleet: fleet.wait(400 * 86400),
        stops_etcd=True,
    ),
    "rotate": Case(("certs", "rotate-ca", "all", "--yes"), on_control_planes(f"{PKI}/ca.key")),
    "replace_keys": Case(
        ("certs", "rotate-ca", "all", "--compromised", "--yes"),
        on_control_planes(f"{PKI}/ca.key"),
        stops_etcd=True,
        returning_worker_needs_it_again=True,
    ),
    "encrypt": Case(("encryption", "enable"), encrypting_servers, 3),
    "protect": Case(
        APPLY,
        lambda fleet: (encrypting_servers(fleet), [bool(own_backups(fleet, name)) for name in CONTROL_PLANES]),
        (3, [True] * 3),
        lambda fleet: fleet.file.update(encryptSecrets=True, backup={"enabled": True}),
    ),
    "rekey": Case(
        ("encryption", "rotate"), on_control_planes("/etc/kubernetes/encryption/config.yaml"), prepare=enable_encryption
    ),
    "decrypt": Case(("encryption", "disable"), encrypting_servers, 0, enable_encryption),
    "defrag": Case(("etcd", "defrag"), free_bytes, 0, fragment),
    "back_up": Case(
        ("etcd", "backup", BACKUP, "--no-encrypt"), lambda fleet: fleet.read("laptop", BACKUP) is not None, True
    ),
    "restore": Case(RESTORE, lambda fleet: fleet.api(MARKER) is None, True, back_up_and_write, stops_etcd=True),
    "rebuild": Case(
        RESTORE,
        lambda fleet: sorted(fleet.nodes()),
        ["n1", "n2", "n3", "w1", "w2"],
        replace_control_planes,
        stops_etcd=True,
    ),
    "from_member": Case(
        ("etcd", "restore", "--from-member", "--yes", "--skip-check"),
        lambda fleet: (fleet.api(MARKER) is not None, sorted(fleet.machines()["c1"]["members"])),
        (True, list(CONTROL_PLANES)),
        lose_the_quorum,
        stops_etcd=True,
        nothing_left="etcd has its quorum",
    ),
    "undo": Case(
        ("etcd", "restore", "--undo", "--discard-writes", "--yes"),
        lambda fleet: fleet.api(MARKER) is not None,
        True,
        restore,
        stops_etcd=True,
        nothing_left="no restore from a file that could be undone",
    ),
    "reset": Case(
        ("reset", "--yes"),
        lambda fleet: [name for name in fleet.names if fleet.read(name, "/etc/kubernetes/kubelet.conf")],
        [],
        stops_etcd=True,
        returning_worker_needs_it_again=True,
    ),
}
