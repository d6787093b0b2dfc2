"""A cluster that people already use, for the tests of add-ons. Each test has its own namespace."""

import json
import re
from pathlib import Path

import real_servers
from kclab.parts.images import WEB_TAG
from kclab.shell import wait
from live.addons_test import HERE, WithAddons
from live.changes import result, sh
from live.ssh_site import APPLY

HELMS = {3: "kubernetes-helm=3", 4: "kubernetes-helm"}
CLAIM_SPEC = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Mi"}}}


def item(kind, name, version="v1", metadata=None, **rest):
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name, **(metadata or {})}, **rest}


def settings(name, **data):
    return item("ConfigMap", name, data=data or {"a": "1"})


def claim(name="data", **metadata):
    return item("PersistentVolumeClaim", name, metadata=metadata, spec=CLAIM_SPEC)


def workload(name, kind="Deployment", label="", pod=None, container=None, **spec):
    """Without pods, unless `replicas` asks for some."""
    labels = {"app": label or name}
    containers = [{"name": "web", "image": WEB_TAG, "imagePullPolicy": "Never", **(container or {})}]
    pod = {"containers": containers, "terminationGracePeriodSeconds": 0, **(pod or {})}
    spec |= {"selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": pod}}
    return item(kind, name, "apps/v1", spec=spec if kind == "DaemonSet" else {"replicas": 0} | spec)


def definition(kind, scope="Namespaced"):
    plural = f"{kind.lower()}s"
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    versions = [{"name": "v1", "served": True, "storage": True, "schema": schema}]
    spec = {"group": "example.com", "scope": scope, "names": {"kind": kind, "plural": plural}, "versions": versions}
    return item("CustomResourceDefinition", f"{plural}.example.com", "apiextensions.k8s.io/v1", spec=spec)


def rows(plan):
    """What it does to objects, as "delete ConfigMap/a"."""
    changes = [each for addon in plan["addons"] for each in addon["objects"]]
    return [f"{each['action']} {each['kind']}/{each['name']}" for each in changes]


class LivedIn(WithAddons):
    maxDiff = None

    @classmethod
    def settle(cls):
        laptop = cls.site.laptop
        for major, package in HELMS.items():
            laptop.push(Path(real_servers.from_conda(package, "helm")), f"/opt/helm{major}/helm", "0755")
        for path in (HERE / "any_chart").rglob("*.yaml"):
            laptop.push(path, f"/root/{path.relative_to(HERE)}")
        cls.site.apply("--skip-check")

    def setUp(self):
        self.start_over()

    def start_over(self, helm=4):
        self.space = re.sub("[^a-z0-9]+", "-", self._testMethodName.lower())[5:45].strip("-") + f"-{helm}"
        self.site.document["addons"] = self.addons = []
        sh(self.site.laptop, f"ln -sf /opt/helm{helm}/helm /usr/bin/helm")
        self.kubectl("delete", "secrets", "--namespace=kube-system", "--selector=kcluster.dev/addon")
        self.by_hand(item("Namespace", self.space))

    def kubectl(self, *words):
        return self.site.cluster.kubectl("-n", self.space, *words).check().out

    def by_hand(self, *objects, how=("apply",)):
        argv = ["kubectl", "--kubeconfig=/etc/kubernetes/admin.conf", "-n", self.space, *how, "-f", "-"]
        self.control.exec(argv, "\n".join(map(json.dumps, objects)).encode()).check()

    def helm(self, words):
        return sh(self.site.laptop, f"cd /root; HOME=/root helm -n {self.space} {words}")

    def field(self, name, path="{.metadata.name}"):
        return self.get(self.space, name, path)

    def manifests(self, name, *objects, **entry):
        """Lists that add-on, or gives it other objects."""
        self.publish(f"{name}.yaml", *objects)
        return self.listed({"name": name, "manifests": f"{name}.yaml", "namespace": self.space, **entry})

    def chart(self, name, *objects, **values):
        entry = {"name": name, "chart": "./any_chart", "namespace": self.space}
        return self.listed(entry | {"values": {"objects": list(objects), **values}})

    def listed(self, entry):
        names = [each["name"] for each in self.addons]
        place = names.index(entry["name"]) if entry["name"] in names else len(names)
        self.addons[place : place + 1] = [entry]
        return entry

    def run_apply(self, *flags):
        self.site.write()
        return result(self.site.laptop, *APPLY, "--skip-check", *flags)

    def assert_does(self, expected, *flags):
        """Afterwards nothing is left to do. Returns the result."""
        done = self.run_apply(*flags)
        self.assertCountEqual(rows(done), expected)
        again = self.run_apply("--dry-run", *flags)
        self.assertEqual((again["plan"], rows(again)), ([], []))
        return done

    def assert_refused(self, says, *flags):
        """By the dry run already."""
        done = self.site.run(*APPLY, "--dry-run", *flags)
        self.assertRegex(done.err, says)
        self.assertEqual(done.code, 2)
        return done.err

    def bind_volume(self, name="data", space=None):
        """Gives the claim a volume that goes with it. Returns a check that both are still there."""
        space = space or self.space
        volume = f"{space}-{name}"
        spec = {
            "capacity": {"storage": "1Mi"},
            "accessModes": ["ReadWriteOnce"],
            "hostPath": {"path": f"/tmp/{volume}"},
        }
        spec |= {"persistentVolumeReclaimPolicy": "Delete", "claimRef": {"namespace": space, "name": name}}
        sh(self.control, f"mkdir -p /tmp/{volume}; echo orders >/tmp/{volume}/table")
        self.by_hand(item("PersistentVolume", volume, spec=spec))

        def state():
            fields = "{.status.phase} {.metadata.uid} {.metadata.deletionTimestamp}"
            return [self.get(space, each, fields) for each in (f"pvc/{name}", f"pv/{volume}")]

        # An edit has the controller look at the claim now, not at its next round.
        self.site.cluster.kubectl("-n", space, "label", f"pvc/{name}", "bound=soon").check()
        wait("the claim to be bound", 60, lambda: all(each.startswith("Bound") for each in state()), 0.3)
        bound = state()
        return lambda: self.assertEqual((state(), sh(self.control, f"cat /tmp/{volume}/table")), (bound, "orders\n"))
