"""A lived-in cluster for the tests of maintenance: what people run on it, and clients that count every failure."""

import base64
import json
import subprocess
import tempfile
from contextlib import contextmanager
from pathlib import Path

from kclab import web
from kclab.parts.chosen import CURRENT, NAME, NEWEST, PREVIOUS
from kclab.parts.images import CLIENT_ARCHIVE, CLIENT_TAG
from kclab.parts.kubernetes import CLIENT
from kclab.seed import bring_etcd_step, bring_images, bring_programs
from kclab.settings import CACHE
from kclab.shell import run, say, wait
from live.changes import sh
from live.lived_in import CLAIM_SPEC, item, workload
from live.protected_site import ProtectedSite
from live.ssh_site import VIRTUAL_IP
from live.steady import WRITTEN_OBJECT

WORKERS = ("cka-worker1", "cka-worker2")
SHOP, POLICY = "shop", "policy"  # namespaces
WORKLOADS = {"web", "queue", "db", "gate"}
ADMISSION = "admissionregistration.k8s.io/v1"
PAUSE_BEFORE_STOP = {"lifecycle": {"preStop": {"sleep": {"seconds": 3}}}}
NEW_PODS = {"operations": ["CREATE"], "apiGroups": [""], "apiVersions": ["v1"], "resources": ["pods"]}
DATA = "/var/lib/orders"


def application(name, start=1, pod=None, container=None, replicas=2, **spec):
    """Each pod is ready `start` seconds after it began, and serves on for a moment when it is stopped."""
    probe = {"httpGet": {"port": web.PORT}, "initialDelaySeconds": start, "periodSeconds": 1, "timeoutSeconds": 5}
    container = {"readinessProbe": probe, **PAUSE_BEFORE_STOP, **(container or {})}
    pod = {"terminationGracePeriodSeconds": 10, **(pod or {})}
    return workload(name, pod=pod, container=container, replicas=replicas, **spec)


def service(name, port=80, target=web.PORT):
    return item("Service", name, spec={"selector": {"app": name}, "ports": [{"port": port, "targetPort": target}]})


def budget(name, **spec):
    return item("PodDisruptionBudget", name, "policy/v1", spec={"selector": {"matchLabels": {"app": name}}, **spec})


def only_in(space):
    return {"matchLabels": {"kubernetes.io/metadata.name": space}}


def policy(name, space, rule):
    """New pods of that namespace must meet the rule."""
    match = {"resourceRules": [NEW_PODS], "namespaceSelector": only_in(space)}
    spec = {"matchConstraints": match, "validations": [{"expression": rule}]}
    binding = {"policyName": name, "validationActions": ["Deny"]}
    return [
        item("ValidatingAdmissionPolicy", name, ADMISSION, spec=spec),
        item("ValidatingAdmissionPolicyBinding", name, ADMISSION, spec=binding),
    ]


def database(node):
    """One replica, with its data on that node."""
    term = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": [node.name]}]}
    volume = {
        "capacity": {"storage": "1Mi"},
        "accessModes": ["ReadWriteOnce"],
        "local": {"path": DATA},
        "claimRef": {"namespace": SHOP, "name": "data-db-0"},
        "nodeAffinity": {"required": {"nodeSelectorTerms": [term]}},
    }
    mount = {"volumeMounts": [{"name": "data", "mountPath": "/data"}]}
    claims = [{"metadata": {"name": "data"}, "spec": CLAIM_SPEC}]
    sh(node, f"mkdir -p {DATA}; echo orders >{DATA}/table")
    return [
        item("PersistentVolume", "orders", spec=volume),
        workload("db", "StatefulSet", container=mount, replicas=1, volumeClaimTemplates=claims),
    ]


class Tenants:
    """In `shop`: web, which is slow to start and has no budget; queue, which has one; and db. A webhook that fails
    closed and a policy check their new pods."""

    def __init__(self, cluster, nodes, workers, start=10, has_policies=True):
        """Kubernetes has admission policies since v1.30."""
        self.cluster, self.database_node = cluster, workers[0]
        self.bring_images(nodes, workers)
        self.create("default", item("Namespace", SHOP), item("Namespace", POLICY), WRITTEN_OBJECT)
        self.serve_webhook()
        self.create(SHOP, application("web", start), service("web"), *database(workers[0]))
        self.create(SHOP, application("queue"), budget("queue", minAvailable=1))
        if has_policies:
            self.create(SHOP, *policy("labelled", SHOP, "'app' in object.metadata.labels"))
        self.await_ready()
        self.create(SHOP, self.webhook())

    @staticmethod
    def bring_images(nodes, workers):
        for node in nodes:
            web.bring(node)
        for node in workers:
            node.exec(["ctr", "-n", "k8s.io", "images", "import", "-"], CACHE / CLIENT_ARCHIVE).check()

    def create(self, space, *objects):
        argv = ["kubectl", "--kubeconfig=/etc/kubernetes/admin.conf", "-n", space, "apply", "-f", "-"]
        self.cluster.control.exec(argv, "\n".join(map(json.dumps, objects)).encode()).check()

    def serve_webhook(self):
        new = ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"]
        name = ["-subj", "/CN=gate", "-addext", f"subjectAltName=DNS:gate.{POLICY}.svc"]
        pair = run([*new, *name, "-keyout", "/dev/stdout"]).check().out
        self.ca = pair[pair.index("-----BEGIN CERTIFICATE") :]
        container = {
            "image": CLIENT_TAG,
            "args": ["admit", "/tls/pair", "/tls/pair"],
            "readinessProbe": {"tcpSocket": {"port": 8443}, "periodSeconds": 1},
            "volumeMounts": [{"name": "tls", "mountPath": "/tls"}],
        }
        pod = {"volumes": [{"name": "tls", "secret": {"secretName": "gate"}}]}
        gate = application("gate", pod=pod, container=container)
        self.create(POLICY, item("Secret", "gate", stringData={"pair": pair}), gate, service("gate", 443, 8443))

    def webhook(self, *more_rules):
        ca = base64.b64encode(self.ca.encode()).decode()
        hook = {
            "name": "gate.example.com",
            "clientConfig": {"service": {"namespace": POLICY, "name": "gate"}, "caBundle": ca},
            "rules": [NEW_PODS, *more_rules],
            "namespaceSelector": only_in(SHOP),
            "failurePolicy": "Fail",
            "sideEffects": "None",
            "admissionReviewVersions": ["v1"],
        }
        return item("ValidatingWebhookConfiguration", "gate", ADMISSION, webhooks=[hook])

    def unready(self):
        found = self.cluster.objects("deployments,statefulsets", "--all-namespaces")
        missing = WORKLOADS - {each["metadata"]["name"] for each in found}
        return sorted(missing) + [
            each["metadata"]["name"]
            for each in found
            if each["status"].get("readyReplicas", 0) < each["spec"]["replicas"]
        ]

    def await_ready(self):
        wait("all workloads", 240, lambda: not self.unready(), 0.5)

    def assert_data_is_mounted(self):
        seen = sh(self.database_node, "cat /proc/*/root/data/table 2>/dev/null || true")
        assert seen == "orders\n", f"the database's pod sees {seen!r}"

    def application(self):
        (shop,) = self.cluster.objects("services", "-n", SHOP)
        return "http", shop["spec"]["clusterIP"]

    def nodes_of(self, label):
        pods = self.cluster.objects("pods", "--all-namespaces", f"--selector={label}")
        return sorted(pod["spec"].get("nodeName", "") for pod in pods if "deletionTimestamp" not in pod["metadata"])

    def streams(self, site):
        """By name: the kind of request, and where it goes."""
        endpoint = f"{VIRTUAL_IP if 'endpoint' in site.document else site.nodes[0].address}:6443"
        return {
            "application": self.application(),
            "DNS": ("dns", "10.96.0.10:53"),
            "writes to the endpoint": ("write", endpoint),
            "writes to the Service": ("write", "10.96.0.1:443"),
            "watch": ("watch", endpoint),
        }

    @contextmanager
    def clients(self, node, streams):
        """They ask from that node's network. Yields a dict that afterwards has each stream's requests, failures and
        longest gap."""
        _, address = self.application()  # kube-proxy refuses connections for a moment after the first pod is ready
        wait(f"{node.name} to reach the application", 60, lambda: "saw" in web.ask_from(node, address, 80), 0.5)
        with tempfile.TemporaryDirectory() as folder:
            config = Path(folder) / "admin.conf"
            config.write_bytes(self.cluster.control.read("/etc/kubernetes/admin.conf"))
            wanted = [
                {"name": name, "kind": kind, "address": address, "kubeconfig": str(config)}
                for name, (kind, address) in streams.items()
            ]
            argv = ["ip", "netns", "exec", node.full_name, str(CACHE / CLIENT), "ask"]
            seen = {}
            with subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as program:
                print(json.dumps(wanted), file=program.stdin, flush=True)
                yield seen
                seen |= json.loads(program.communicate()[0])
        for name, each in seen.items():
            say(f"{name}: {len(each['failures'])} of {each['requests']} failed, longest gap {each['gap']:.1f} s")
            for failure in each["failures"][:3] + each["failures"][3:][-2:]:
                say(f"  {failure}")


def lived_in_site(lab, control_planes, settings=""):
    """At the previous version, with all that its upgrade needs on the nodes."""
    site = ProtectedSite(lab, (*control_planes, *WORKERS), PREVIOUS)
    site.settings = settings
    if len(control_planes) > 1:
        site.document["endpoint"] = {"virtualIP": VIRTUAL_IP}
    site.apply()
    tenants = Tenants(site.cluster, site.nodes, site.named("worker"))
    for node in site.nodes:
        bring_images(node, CURRENT)
        if NAME == NEWEST:  # the prebuilt versions are of one minor version
            bring_etcd_step(node)
    return site, tenants


def raise_version(site):
    site.version = CURRENT
    for node in site.nodes:
        bring_programs(node, CURRENT)
