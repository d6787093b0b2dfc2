"""Fills a cluster with applications of 100 objects each, 60 of them running pods.

The API server creates one application, and etcd gets copies of its protobuf. Two cores could not run those pods, so
their nodes do not exist, and the controller that would delete them is switched off."""

import json
import random
import re
from base64 import b64decode, b64encode

from kclab.shell import wait
from live.changes import sh
from live.lived_in import definition, item, workload
from live.second_year_test import GATEWAY_OF_ETCD

SETTINGS = """controllerManager: {extraArgs: [{name: controllers, value: '*,bootstrapsigner,tokencleaner,-podgc'}]}"""
FIRST = "app100"  # all names are equally long, so that one can replace another in protobuf
WORKLOADS, REPLICAS, CUSTOM_KINDS = 4, 15, 10
UID = re.compile(rb"[0-9a-f]{8}(?=(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})")


def create(cluster, objects, verb=("create",)):
    listed = json.dumps({"apiVersion": "v1", "kind": "List", "items": objects}).encode()
    argv = ["kubectl", "--kubeconfig=/etc/kubernetes/admin.conf", *verb, "--validate=false", "-f", "-"]
    cluster.control.exec(argv, listed, timeout=1800).check()


def config_maps(space, count):
    data = {"settings": "key = value\n" * 80}
    return [item("ConfigMap", f"c{each}", metadata={"namespace": space}, data=data) for each in range(count)]


def helm_release(space, name, size):
    data = {"release": b64encode(random.Random(name).randbytes(size)).decode()}
    return item("Secret", f"sh.helm.release.v1.{name}.v1", metadata={"namespace": space}, data=data)


def define_kinds(cluster, numbers):
    create(cluster, [definition(f"Part{number}") for number in numbers])


def _start_pods(cluster):
    def pods():
        return json.loads(cluster.read("get", "pods", "-n", FIRST, "-o", "json"))["items"]

    wait("the pods", 120, lambda: len(pods()) == WORKLOADS * REPLICAS, 2)
    running, since = pods(), "2027-01-01T00:00:00Z"
    container = {"name": "web", "image": "web", "imageID": "web", "ready": True, "restartCount": 0}
    for number, pod in enumerate(running):
        types = ("PodReadyToStartContainers", "Initialized", "Ready", "ContainersReady", "PodScheduled")
        pod["status"] |= {
            "phase": "Running",
            "podIP": f"10.200.100.{number + 1}",
            "startTime": since,
            "conditions": [{"type": each, "status": "True", "lastTransitionTime": since} for each in types],
            "containerStatuses": [container | {"state": {"running": {"startedAt": since}}}],
        }
    create(cluster, running, ("replace", "--subresource=status"))
    cluster.kubectl(
        "wait", "-n", FIRST, "pdb", "--all", f"--for=jsonpath={{.status.currentHealthy}}={REPLICAS}"
    ).check()
    cluster.kubectl("wait", "-n", FIRST, "deployment", "--all", "--for=condition=Available").check()


def create_first(cluster):
    """It needs the first CUSTOM_KINDS kinds."""
    sh(cluster.control, "ip route add local 10.200.0.0/13 dev lo")  # refuses connections, as the pods would
    space = {"namespace": FIRST}
    objects = [item("Namespace", FIRST), helm_release(FIRST, "app", 100_000), *config_maps(FIRST, 14)]
    for number in range(WORKLOADS):
        name = f"web{number}"
        made = workload(name, replicas=REPLICAS, pod={"nodeName": f"absent-{FIRST}"})
        budget = {"minAvailable": REPLICAS, "selector": {"matchLabels": {"app": name}}}
        objects.append(made | {"metadata": made["metadata"] | space})
        objects.append(item("PodDisruptionBudget", name, "policy/v1", space, spec=budget))
    objects += [item(f"Part{each}", "p", "example.com/v1", space, spec={"size": each}) for each in range(CUSTOM_KINDS)]
    create(cluster, objects)
    _start_pods(cluster)


def _ask_etcd(node, path, request):
    command = f"{GATEWAY_OF_ETCD}/v3/kv/{path} -d @-"
    return json.loads(node.exec(["sh", "-c", command], json.dumps(request).encode()).check().out)


def stored_first(cluster):
    """By key, the first application's values in etcd."""
    everything = {"key": b64encode(b"/registry/").decode(), "range_end": b64encode(b"/registry0").decode()}
    stored = {b64decode(each["key"]): each["value"] for each in _ask_etcd(cluster.control, "range", everything)["kvs"]}
    own = (key for key in stored if f"/{FIRST}".encode() in key and b"/events/" not in key)
    return {key: b64decode(stored[key]) for key in own}


def add_copies(cluster, first, numbers):
    """The first application has the number 0."""

    def encoded(data, number):
        data = data.replace(FIRST.encode(), b"app%d" % (100 + number))
        data = data.replace(b"10.200.100.", b"10.%d.%d." % (200 + number // 100, 100 + number % 100))
        return b64encode(UID.sub(b"%08x" % number, data)).decode()

    for number in numbers:
        puts = [{"key": encoded(key, number), "value": encoded(value, number)} for key, value in first.items()]
        _ask_etcd(cluster.control, "txn", {"success": [{"requestPut": each} for each in puts]})


def await_quiet(node):
    """Until the controllers have worked off their queues."""

    def cpu_seconds():
        before = node.groups.cpu_seconds()
        sh(node, "sleep 5")
        return node.groups.cpu_seconds() - before

    wait("a quiet control plane", 900, lambda: cpu_seconds() < 1.5)
