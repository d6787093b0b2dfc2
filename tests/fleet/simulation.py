"""Machines in memory, with kcluster's real commands, agent and workflows: the Python end of simulator/."""

import copy
import json
import os
import re
import subprocess
import unittest
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import cache
from typing import Any
from unittest import mock

from kclab.settings import KCLUSTER

SIMULATOR = os.environ.get("KCLUSTER_SIMULATOR", KCLUSTER.with_name("simulated_fleet"))
FILE = "/root/cluster.yaml"
OLD, NEW = "v1.35.4", "v1.36.3"
APPLY = ("apply", "--yes", "--skip-check")
UNPROTECTED = {"backup": {"enabled": False}, "encryptSecrets": False}
Call = list[Any]  # the machine, what was called, and its number among the same calls there


class SimulationError(Exception):
    pass


@dataclass
class Run:
    exit: int
    out: str
    err: str  # its own warnings, as JSON lines
    error: str
    remedy: str
    calls: list[Call]
    progress: list[dict[str, Any]]
    struck: bool
    logins: list[list[Any]]  # the host, and whether only a known host key will do
    responses: list[dict[str, Any]]  # only on request; each can be the `lies` of another run
    meanwhile: list[Any]
    programs: list[str]  # those on any machine that are not kcluster
    incidents: list[str]
    waits: list[str]  # what any process has waited for

    def check(self) -> "Run":
        if self.exit != 0 or self.incidents:
            raise AssertionError(f"exit code {self.exit}: {self.error}\n{self.remedy}\n{self.incidents}\n{self.out}")
        return self

    def events(self, kind: str) -> list[str]:
        return [f"{each['machine']}: {each['text']}" for each in self.progress if each["event"] == kind]

    def said(self) -> str:
        """Its output, with the notices and warnings of the command and of its machines."""
        return "\n".join([self.out, self.err, *self.events("notice"), *self.events("warning")])

    def actions(self) -> list[str]:
        """Those that have begun, as "MACHINE: SUMMARY"."""
        return self.events("began")


def command(*words: str, on: str = "laptop", user: str = "ana") -> dict[str, Any]:
    """A request that runs kcluster. On the laptop it gets the file."""
    return {"do": "run", "on": on, "user": user, "words": [*words, *(["--file", FILE] if on == "laptop" else [])]}


def kill_driver(call: Call) -> dict[str, Any]:
    return {"call": call, "kills": True}


def meanwhile(call: Call, *requests: dict[str, Any]) -> dict[str, Any]:
    """Makes these requests right after that call, while the driver waits for its response."""
    return {"call": call, "requests": requests}


def lose_machine(call: Call, name: str) -> dict[str, Any]:
    return meanwhile(call, {"do": "power", "on": name, "state": "off"})


class Fleet:
    """Blank machines c1, c2, … and w1, w2, …, a laptop, and a file for them."""

    def __init__(self, control_planes: int, workers: int, version: str = OLD) -> None:
        self.first_version = version
        self.simulator = subprocess.Popen([SIMULATOR], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.names: list[str] = []
        self.file: dict[str, Any] = {"apiVersion": "kcluster.dev/v1alpha1", "kind": "Machines", "machines": []}
        self.cluster: dict[str, Any] = {
            "apiVersion": "kubeadm.k8s.io/v1beta4",
            "kind": "ClusterConfiguration",
            "kubernetesVersion": version,
            "controlPlaneEndpoint": "10.0.0.100:6443",
            "encryptionAlgorithm": "ECDSA-P256",
        }
        self.request(do="add", name="laptop", address="10.0.0.2", kubelet="")
        for role, count in (("control-plane", control_planes), ("worker", workers)):
            for number in range(1, count + 1):
                self.add(f"{role[0]}{number}", role)

    def close(self) -> None:
        self.simulator.communicate()

    def request(self, **request: Any) -> Any:
        print(json.dumps(request), file=self.simulator.stdin, flush=True)
        response = json.loads(self.simulator.stdout.readline())
        if "error" in response:
            raise SimulationError(response["error"])
        return response["result"]

    @contextmanager
    def scenario(self) -> Iterator["Fleet"]:
        """Afterwards everything is as it was before."""
        saved = copy.deepcopy((self.names, self.file, self.cluster, self.first_version))
        self.request(do="fork")
        try:
            yield self
        finally:
            self.request(do="exit")
            self.names, self.file, self.cluster, self.first_version = saved

    def add(self, name: str, role: str) -> None:
        address = f"10.0.{1 + len(self.names) // 250}.{1 + len(self.names) % 250}"
        self.request(do="add", name=name, address=address, kubelet=self.first_version)
        self.names.append(name)
        self.file["machines"].append({"name": name, "address": address, "role": role})

    def drop(self, name: str) -> None:
        self.file["machines"] = [each for each in self.file["machines"] if each["name"] != name]

    def destroy(self, name: str) -> None:
        self.drop(name)
        self.power(name, "off")

    def reinstall(self, name: str, new_name: str, role: str) -> None:
        self.request(do="reinstall", on=name, name=new_name)
        self.names[self.names.index(name)] = new_name
        self.spec(name).update(name=new_name, role=role)
        self.file["machines"].sort(key=lambda machine: machine["name"])

    def spec(self, name: str) -> dict[str, Any]:
        """That machine's entry in the file."""
        return next(each for each in self.file["machines"] if each["name"] == name)

    def report(self, name: str, patch: dict[str, Any]) -> None:
        """From now on its kubelet merges that into its Node."""
        self.request(do="report", on=name, patch=patch)

    def run(
        self, *words: str, fault: dict[str, Any] | None = None, lies: dict[str, Any] | None = None, **where: str
    ) -> Run:
        """simulator/liar.h describes `lies`."""
        self.write("laptop", FILE, f"{json.dumps(self.file)}\n---\n{json.dumps(self.cluster)}\n")
        self.wait(60)
        return Run(**self.request(**command(*words, **where), fault=fault, lies=lies))

    def wait(self, seconds: int) -> None:
        self.request(do="wait", seconds=seconds)

    def await_recovery_timer(self) -> None:
        self.wait(5)
        self.wait(2)  # for the static pods to start

    def write(self, machine: str, path: str, text: str, mode: int = 0o644) -> None:
        self.request(do="write", on=machine, path=path, text=text, mode=mode)

    def read(self, machine: str, path: str) -> str | None:
        return self.request(do="read", on=machine, path=path)

    def power(self, machine: str, state: str) -> None:
        self.request(do="power", on=machine, state=state)

    def fail_program(self, text: str, times: int = 1000, output: str = "it is broken") -> None:
        """The next programs exit with 1 whose "MACHINE: COMMAND LINE" has that text."""
        self.request(do="script", text=text, exit=1, output=output, times=times)

    def api(self, path: str, method: str = "GET", body: Any = None) -> Any:
        """None if there is no such object."""
        response = self.request(do="api", method=method, path=path, body=body)
        if response["status"] >= 300 and response["status"] != 404:
            raise SimulationError(response["body"])
        return None if response["status"] == 404 else response["body"]

    def nodes(self) -> dict[str, Any]:
        return {node["metadata"]["name"]: node for node in self.api("/api/v1/nodes")["items"]}

    def history_rows(self):
        """Without the header, and without the changes below each row."""
        return [line for line in self.run("history").check().out.splitlines()[1:] if not line.startswith(" ")]

    def machines(self) -> dict[str, Any]:
        """Each one's locks, boots, history, static pods with their images, and the members that its etcd knows."""
        return self.request(do="state")["machines"]

    def changes(self) -> dict[str, list[str]]:
        """All that was ever done to each machine's files and units, but for what ends with a connection."""
        passing = re.compile(r"/input|/var/cache/kcluster/agent-\w{8}-1(/.*)?")
        every = {name: self.request(do="changes", on=name) for name in self.names}
        return {name: [each for each in done if not passing.fullmatch(each)] for name, done in every.items()}

    def pods(self, app: str) -> list[Any]:
        return self.api(f"/api/v1/namespaces/default/pods?labelSelector=app%3D{app}")["items"]

    def start_pod(self, name: str, node: str, owner: str | None = "web", start: int = 10) -> None:
        """Its replacements take `start` seconds to become ready."""
        owners = [{"kind": "ReplicaSet", "name": owner, "uid": owner, "controller": True}] if owner else []
        status = {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}
        metadata = {"name": name, "ownerReferences": owners, "labels": {"app": owner or name}}
        metadata["annotations"] = {"seconds-to-start": str(start)}
        pod = {"metadata": metadata, "spec": {"nodeName": node}, "status": status}
        self.api("/api/v1/namespaces/default/pods", "POST", pod)


@cache
def blank_fleet() -> Fleet:
    """Three control planes and two workers. Use it in a scenario."""
    return Fleet(3, 2)


@cache
def running_fleet() -> Fleet:
    """The same as a cluster, with an application's pod on each worker and a Secret. Like one of version 0.4.0, it
    has neither backups nor encryption, and its file does not mention them."""
    fleet = Fleet(3, 2)
    with mock.patch.dict(fleet.file, UNPROTECTED):
        fleet.run(*APPLY).check()
    for name in ("w1", "w2"):
        fleet.start_pod(f"web-{name}", name)
    fleet.api("/api/v1/namespaces/default/secrets", "POST", {"metadata": {"name": "login"}, "data": {"a": "Yg=="}})
    return fleet


@cache
def small_fleet(has_defaults: bool = True) -> Fleet:
    """One control plane and two workers with an application. The cluster has no endpoint."""
    fleet = Fleet(1, 2)
    del fleet.cluster["controlPlaneEndpoint"]
    with mock.patch.dict(fleet.file, {} if has_defaults else UNPROTECTED):
        fleet.run(*APPLY).check()
    for name in ("w1", "w2"):
        fleet.start_pod(f"web-{name}", name)
    return fleet


class FleetTest(unittest.TestCase):
    """Each test has a fleet of its own."""

    start = staticmethod(running_fleet)

    def setUp(self) -> None:
        scenario = self.start().scenario()
        self.fleet = scenario.__enter__()
        self.addCleanup(scenario.__exit__, None, None, None)

    def refused(self, *words: str, **where: str) -> str:
        """The error and its remedy. Only a machine's lock and its history may have been touched."""

        def changes() -> list[str]:
            every = (f"{name}: {each}" for name, done in self.fleet.changes().items() for each in done)
            return [each for each in every if not re.search(r"\.lock$|/history|/kcluster$", each)]

        before = changes()
        run = self.fleet.run(*words, **where)
        self.assertNotEqual(run.exit, 0, run.out)
        self.assertEqual((changes(), run.actions()), (before, []), run.error)
        return f"{run.error}\n{run.remedy}"
