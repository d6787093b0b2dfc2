"""`addons`: manifests and charts against a real cluster, with the real helm."""

import json
import unittest
from pathlib import Path

import real_servers
from kclab import web
from kclab.parts.images import METRICS_ARCHIVE, WEB_TAG
from kclab.seed import sandbox
from kclab.settings import CACHE, CONTROL
from kclab.shell import wait
from live.changes import result, sh
from live.clusters import own_lab
from live.network_manifests_test import RESOURCES
from live.ssh_site import APPLY, Site

HERE = Path(__file__).parent


def config_map(name, value="1", **metadata):
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name, **metadata}, "data": {"a": value}}


def deployment(image):
    container = {"name": "web", "image": image, "imagePullPolicy": "Never"}
    template = {"metadata": {"labels": {"app": "tool"}}, "spec": {"containers": [container]}}
    spec = {"selector": {"matchLabels": {"app": "tool"}}, "template": template}
    return {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "tool"}, "spec": spec}


class WithAddons(unittest.TestCase):
    @classmethod
    def begin(cls, lab):
        cls.site = Site(own_lab(cls, lab), (CONTROL,))
        cls.control = cls.site.nodes[0]
        cls.site.machines[CONTROL]["taints"] = []
        web.bring(cls.control)

    @classmethod
    def bring_helm(cls, package="kubernetes-helm"):
        cls.site.laptop.push(Path(real_servers.from_conda(package, "helm")), "/usr/bin/helm", "0755")

    @classmethod
    def publish(cls, path, *objects):
        cls.site.laptop.push("\n---\n".join(map(json.dumps, objects)).encode(), f"/root/{path}")

    def apply(self, *flags):
        """The plan's actions, and what only --prune would remove."""
        self.site.write()
        done = result(self.site.laptop, *APPLY, "--skip-check", *flags)
        return [each["action"] for each in done["plan"]], done["unlistedAddons"]

    def get(self, namespace, name, path="{.metadata.name}"):
        return self.site.cluster.read("-n", namespace, "get", name, "--ignore-not-found", "-o", f"jsonpath={path}")


@real_servers.required
class Addons(WithAddons):
    @classmethod
    def setUpClass(cls):
        cls.begin("liveaddons")
        for path in (HERE / "chart").rglob("*.yaml"):
            cls.site.laptop.push(path, f"/root/{path.relative_to(HERE)}")
        cls.publish("tool/1.yaml", config_map("first"), config_map("second"))
        cls.publish("tool/2.json", deployment(WEB_TAG))
        cls.tool = {"name": "tool", "manifests": "tool", "namespace": "tools"}
        cls.shop = {"name": "shop", "chart": "./chart", "namespace": "shop", "values": {"greeting": "hello"}}
        cls.site.document["addons"] = [cls.tool, cls.shop]

    def test_1_they_are_ready_when_apply_returns_and_a_second_run_changes_nothing(self):
        self.assertIn("helm is not in this machine's PATH", self.site.refused())
        sh(self.control, "test ! -e /etc/kubernetes/pki")
        self.bring_helm()
        self.assertIn(
            "install the add-on tool: add ConfigMap first, ConfigMap second, Deployment tool", self.apply()[0]
        )
        for namespace, name in (("tools", "deployment/tool"), ("shop", "deployment/shop")):
            self.assertEqual(self.get(namespace, name, "{.status.readyReplicas}"), "1")
        self.assertEqual(self.get("shop", "configmap/shop", "{.data.greeting}"), "hello")
        self.assertEqual(self.apply(), ([], []))
        self.assertEqual(sh(self.site.laptop, "find /var/tmp /run -name 'kcluster-helm*'"), "")

    def test_2_the_plan_shows_what_changes_and_a_dropped_object_waits_for_prune(self):
        foreign = {"apiVersion": "v1", "kind": "ServiceAccount", "metadata": {"name": "default"}}
        self.publish("tool/1.yaml", config_map("first", "2"), foreign)
        self.shop["values"] = {}
        changes = [
            "update the add-on tool: change ConfigMap first; take over ServiceAccount default",
            "update the add-on shop: its chart or its values have changed",
        ]
        self.assertEqual(self.apply("--dry-run"), (changes, ["tool: ConfigMap second"]))
        self.assertEqual(self.get("tools", "configmap/first", "{.data.a}"), "1")
        self.apply()
        self.assertEqual(self.get("tools", "configmap/first", "{.data.a}"), "2")
        self.assertEqual(self.get("shop", "configmap/shop", "{.data.greeting}"), "default")
        self.assertEqual((self.apply(), self.get("tools", "cm/second")), (([], ["tool: ConfigMap second"]), "second"))
        self.apply("--prune")
        self.assertEqual((self.apply(), self.get("tools", "cm/second")), (([], []), ""))

    def test_3_a_failed_upgrade_names_its_pod_and_uninstalls_nothing(self):
        self.shop |= {"values": {"image": "kclab.local/missing:1"}, "timeout": "10s"}
        self.assertRegex(self.site.refused(), r"Deployment shop/shop: .*; pod shop-\S+: ErrImageNeverPull")
        self.assertEqual(self.get("shop", "deployment/shop", "{.status.readyReplicas}"), "1")
        self.shop |= {"values": {}, "timeout": "2m"}
        self.assertEqual(self.apply()[0], ["update the add-on shop: it was not ready after the last run"])
        self.shop["chart"] = "./none-such"
        self.assertIn("the chart /root/none-such does not exist", self.site.refused())
        self.shop["chart"] = "./chart"

    def test_3b_a_run_that_is_killed_with_its_helm_goes_on(self):
        self.shop["values"] = {"stuck": True}
        self.site.write()
        sh(self.site.laptop, f"systemd-run --unit=doomed --setenv=HOME=/root kcluster {' '.join(APPLY)}")
        wait("the hook", 60, lambda: self.get("shop", "pod/stuck"), 0.5)
        sh(self.site.laptop, "systemctl kill --signal=KILL doomed")
        self.shop["values"] = {"greeting": "again"}
        self.apply()
        self.assertEqual(self.get("shop", "configmap/shop", "{.data.greeting}"), "again")

    def test_4_one_that_is_applied_once_is_left_to_others(self):
        self.site.document["addons"].append({"name": "flux", "manifests": "flux.yaml", "once": True})
        self.publish("flux.yaml", config_map("flux"))
        self.apply()
        self.publish("flux.yaml", config_map("flux", "2"))
        self.assertEqual(self.apply(), ([], []))
        self.site.document["addons"].pop()
        self.assertEqual((self.apply("--prune"), self.get("default", "cm/flux", "{.data.a}")), (([], []), "1"))

    def test_5_prune_removes_neither_data_nor_what_another_addon_has_taken_over(self):
        account = self.get("tools", "serviceaccount/default", "{.metadata.uid}")
        self.publish("heir.yaml", config_map("first", "2", namespace="tools"))
        self.site.document["addons"] = [{"name": "heir", "manifests": "heir.yaml"}]
        self.assertEqual((self.apply()[1], self.get("shop", "deployment/shop")), (["shop", "tool"], "shop"))
        self.apply("--prune")
        gone = (("shop", "deployment/shop"), ("shop", "cm/shop"), ("tools", "deployment/tool"))
        self.assertEqual([self.get(*each) for each in gone], [""] * 3)
        kept = (("shop", "pvc/orders"), ("shop", "crd/orders.example.com"), ("shop", "ns/tools"), ("tools", "cm/first"))
        self.assertEqual([self.get(*each) for each in kept], ["orders", "orders.example.com", "tools", "first"])
        self.assertEqual(self.get("tools", "serviceaccount/default", "{.metadata.uid}"), account)
        self.assertEqual(sh(self.site.laptop, "helm list -Aq"), "")
        self.assertEqual(self.apply(), ([], []))


@real_servers.required
class NetworkAsAddon(WithAddons):
    def test_a_chart_is_the_pod_network_and_the_next_addon_runs_on_it(self):
        self.begin("liveaddonnet")
        self.bring_helm()
        operator = (HERE / "stand_in_calico.yaml").read_bytes().replace(b"@pause@", sandbox(self.control).encode())
        # without kube-proxy, it has to be told where the API server is, as Cilium has
        server = {"KUBERNETES_SERVICE_HOST": self.control.address, "KUBERNETES_SERVICE_PORT": "6443"}
        variables = json.dumps([{"name": name, "value": value} for name, value in server.items()])
        operator = operator.replace(b"securityContext:", f"env: {variables}\n        securityContext:".encode())
        self.site.settings = "proxy: {disabled: true}"
        laptop = self.site.laptop
        laptop.push(HERE / "chart/Chart.yaml", "/root/network/Chart.yaml")
        laptop.push(operator, "/root/network/templates/operator.yaml")
        laptop.push(RESOURCES, "/root/resources.yaml")
        self.publish("tool.yaml", deployment(WEB_TAG))
        self.site.document["podNetwork"] = "none"
        self.site.document["addons"] = [
            {"name": "operator", "chart": "./network"},
            {"name": "network", "manifests": "resources.yaml", "podNetwork": True},
            {"name": "tool", "manifests": "tool.yaml"},
        ]
        self.apply()
        self.assertRegex(self.get("default", "pods", "{.items[0].status.podIP}"), r"^10\.244\.0\.")
        self.assertEqual((self.apply(), self.get("kube-system", "daemonset/kube-proxy")), (([], []), ""))
        del self.site.document["addons"][1]
        self.assertEqual((self.apply("--prune"), self.get("default", "installation/default")), (([], []), "default"))


class MetricsServer(WithAddons):
    def test_kubectl_top_answers(self):
        self.begin("livemetrics")
        self.control.exec(["ctr", "-n", "k8s.io", "images", "import", "-"], CACHE / METRICS_ARCHIVE).check()
        self.site.laptop.push(HERE / "metrics_server.yaml", "/root/metrics.yaml")
        self.site.document["addons"] = [{"name": "metrics", "manifests": "metrics.yaml", "namespace": "metrics"}]
        self.apply()
        available = '{.status.conditions[?(@.type=="Available")].status}'
        self.assertEqual(self.get("default", "apiservice/v1beta1.metrics.k8s.io", available), "True")
        wait("the first metrics", 60, lambda: CONTROL in self.site.cluster.kubectl("top", "nodes").out, 1)
        del self.site.document["addons"]
        self.apply("--prune")
        self.assertEqual(self.get("default", "apiservice/v1beta1.metrics.k8s.io"), "")
