"""examples/cka.yaml with the real metrics-server, local-path, MetalLB and Traefik, used as a learner would.

The lab has no Calico, so the cluster has the built-in network; network_move_test.py has the policies.
"""

import re
import unittest

import yaml

from kclab import web
from kclab.parts import addons
from kclab.parts.chosen import CURRENT, PREVIOUS
from kclab.parts.images import WEB_TAG
from kclab.parts.versions import BUSYBOX
from kclab.seed import bring_images, bring_programs
from kclab.settings import CACHE, CONTROL, REPOSITORY, WORKERS
from kclab.shell import wait
from live.changes import sh
from live.clusters import own_lab
from live.internet import Internet
from live.protected_site import FROM_FILE, RESTORE, ProtectedSite
from live.ssh_site import APPLY

EXERCISES = f"""
apiVersion: v1
kind: List
items:
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata: {{name: notes}}
  spec: {{accessModes: [ReadWriteOnce], resources: {{requests: {{storage: 1Mi}}}}}}
- apiVersion: apps/v1
  kind: Deployment
  metadata: {{name: notes}}
  spec:
    selector: {{matchLabels: {{app: notes}}}}
    template:
      metadata: {{labels: {{app: notes}}}}
      spec:
        terminationGracePeriodSeconds: 0
        containers:
        - name: notes
          image: busybox:{BUSYBOX}
          command: [sleep, "9999"]
          volumeMounts: [{{name: it, mountPath: /it}}]
        volumes: [{{name: it, persistentVolumeClaim: {{claimName: notes}}}}]
- apiVersion: apps/v1
  kind: Deployment
  metadata: {{name: web}}
  spec:
    selector: {{matchLabels: {{app: web}}}}
    template:
      metadata: {{labels: {{app: web}}}}
      spec: {{terminationGracePeriodSeconds: 0, containers: [{{name: web, image: "{WEB_TAG}"}}]}}
- apiVersion: v1
  kind: Service
  metadata: {{name: web}}
  spec: {{type: LoadBalancer, selector: {{app: web}}, ports: [{{port: 80, targetPort: {web.PORT}}}]}}
- apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {{name: web}}
  spec:
    rules:
    - host: ingress.example
      http: {{paths: [{{path: /, pathType: Prefix, backend: {{service: {{name: web, port: {{number: 80}}}}}}}}]}}
- apiVersion: gateway.networking.k8s.io/v1
  kind: Gateway
  metadata: {{name: web}}
  spec: {{gatewayClassName: traefik, listeners: [{{name: http, protocol: HTTP, port: 80}}]}}
- apiVersion: gateway.networking.k8s.io/v1
  kind: HTTPRoute
  metadata: {{name: web}}
  spec: {{parentRefs: [{{name: web}}], hostnames: [route.example], rules: [{{backendRefs: [{{name: web, port: 80}}]}}]}}
"""
AUTOSCALER = {
    "apiVersion": "autoscaling/v2",
    "kind": "HorizontalPodAutoscaler",
    "metadata": {"name": "web"},
    "spec": {
        "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"},
        "maxReplicas": 2,
        "metrics": [
            {
                "type": "Resource",
                "resource": {"name": "memory", "target": {"type": "AverageValue", "averageValue": "1Ki"}},
            }
        ],
    },
}


class WithNamedAddons(unittest.TestCase):
    @classmethod
    def boot(cls, lab, names, version):
        cls.site = ProtectedSite(own_lab(cls, lab), names, version)
        cls.cluster = cls.site.cluster
        internet = Internet(cls.addClassCleanup, cls.site.lab, [cls.site.laptop])
        for path in (CACHE / addons.MANIFESTS).rglob("*.yaml"):
            internet.publish(
                f"https://raw.githubusercontent.com/{path.relative_to(CACHE / addons.MANIFESTS)}", path.read_bytes()
            )
        for node in cls.site.nodes:
            web.bring(node)
            for archive in (CACHE / addons.IMAGES).iterdir():
                node.exec(["ctr", "-n", "k8s.io", "images", "import", "-"], archive).check()

    def get(self, *words, path):
        return self.cluster.kubectl("get", *words, "-o", f"jsonpath={{{path}}}").out

    def assert_laptop_reaches(self, *words, host="", path=".status.loadBalancer.ingress[0].ip"):
        wait(f"an address for {words}", 90, lambda: self.get(*words, path=path), 1)
        request = ["curl", "-sm", "3", "-H", f"Host: {host or 'any'}", f"http://{self.get(*words, path=path)}/"]
        wait(f"an answer of {words}", 120, lambda: " saw " in self.site.laptop.exec(request).out, 1)


class Curriculum(WithNamedAddons):
    """The tests build on each other."""

    @classmethod
    def setUpClass(cls):
        cls.boot("livecurriculum", (CONTROL, WORKERS[0]), PREVIOUS)
        cls.control, cls.worker = cls.site.nodes
        example = next(yaml.safe_load_all((REPOSITORY / "examples/cka.yaml").read_text()))
        cls.site.document |= {key: example[key] for key in ("addons", "renewCertificates")}
        cls.site.laptop.push(REPOSITORY / "examples/cka/traefik.yaml", "/root/cka/traefik.yaml")

    def in_notes(self, script):
        return self.cluster.kubectl("exec", "deployment/notes", "--", "sh", "-c", script)

    def assert_everything_works(self):
        wait("the volume's data", 180, lambda: self.in_notes("cat /it/kept").out == "kept\n", 2)
        wait("kubectl top", 180, lambda: len(re.findall(r"\d+Mi", self.cluster.kubectl("top", "nodes").out)) == 2, 2)
        self.cluster.kubectl("scale", "deployment/web", "--replicas=1").check()
        wait("the autoscaler", 180, lambda: self.get("deployment/web", path=".status.readyReplicas") == "2", 2)
        self.assert_laptop_reaches("service/web")
        self.assert_laptop_reaches("ingress/web", host="ingress.example")
        self.assert_laptop_reaches("gateway/web", host="route.example", path=".status.addresses[0].value")

    def test_1_the_example_makes_a_cluster_on_which_the_exercises_work(self):
        self.assertIn("check: the cluster works", self.site.run(*APPLY).check().out)
        self.assertEqual(self.site.apply(), [])
        self.control.push(EXERCISES.encode(), "/root/exercises.yaml")
        self.cluster.kubectl("apply", "-f", "/root/exercises.yaml").check()
        web.apply(self.cluster, AUTOSCALER)
        wait("the volume", 120, lambda: self.in_notes("echo kept >/it/kept").ok, 2)
        self.assert_everything_works()

    def test_2_and_after_a_reboot(self):
        self.worker.down()
        self.worker.up()
        self.site.forget_neighbours()
        self.assert_everything_works()

    def test_3_and_after_an_upgrade(self):
        self.site.version = CURRENT
        for node in self.site.nodes:
            bring_images(node, CURRENT)
            bring_programs(node, CURRENT)
        self.site.apply()
        self.assert_everything_works()

    def test_4_and_after_a_restore(self):
        self.site.run("etcd", "backup", *FROM_FILE, "/root/backup.tar").check()
        self.cluster.kubectl("delete", "ingress,httproute,hpa,service", "web").check()
        self.site.run(*RESTORE, "/root/backup.tar").check()
        self.assert_everything_works()

    def test_5_a_plan_that_removes_the_node_names_its_volume(self):
        self.assertIn(
            "the claim default/notes",
            sh(self.control, f"kcluster node remove {self.worker.name} --dry-run 2>&1 || true"),
        )
        del self.site.machines[self.worker.name]
        self.assertIn("the claim default/notes", self.site.run(*APPLY, "--prune", "--dry-run").err)


class NamedAddonsLater(WithNamedAddons):
    def test_a_running_cluster_of_one_machine_gets_them_and_loses_them_again(self):
        self.boot("livenamed", (CONTROL,), CURRENT)
        self.site.machines[CONTROL]["taints"] = []
        self.site.apply()
        own = {"name": "own", "annotations": {"storageclass.kubernetes.io/is-default-class": "true"}}
        web.apply(
            self.cluster,
            {"apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "metadata": own, "provisioner": "a"},
        )
        metallb = {"name": "metallb", "addresses": "192.168.2.240/30"}
        self.site.document["addons"] = ["metrics-server", "local-path", metallb]
        self.assertIn("is in no network of the machines", self.site.refused())
        metallb["addresses"] = "192.168.1.240/30"
        self.site.apply()
        self.assertEqual(re.findall(r"(\S+) \(default\)", self.cluster.read("get", "storageclasses")), ["own"])
        wait("kubectl top", 120, lambda: "Mi" in self.cluster.kubectl("top", "nodes").out, 2)
        self.assertNotIn("insecure", self.get("-n", "kube-system", "deployment/metrics-server", path=".spec"))
        web.serve(self.cluster, "web", self.site.nodes[0])
        self.cluster.kubectl(
            "expose", "pod/web", "--type=LoadBalancer", "--port=80", f"--target-port={web.PORT}"
        ).check()
        self.assert_laptop_reaches("service/web")
        self.assertEqual(self.site.apply(), [])
        self.site.document["addons"] = []
        self.assertIn("check: the cluster works", self.site.run(*APPLY, "--prune-addons").check().out)
        self.assertEqual(self.get("-A", "daemonsets,deployments", path=".items[*].metadata.name"), "kube-proxy coredns")
