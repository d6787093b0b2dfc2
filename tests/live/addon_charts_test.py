"""Charts on a cluster where others use Helm and kubectl too."""

import functools
import json

import real_servers
from live.changes import sh
from live.lived_in import HELMS, LivedIn, claim, definition, item, rows, settings, workload
from live.ssh_site import APPLY


def with_each_helm(test):
    @functools.wraps(test)
    def run(self):
        for self.major in HELMS:
            self.start_over(self.major)
            test(self)

    return run


def hook(events):
    return {"annotations": {"helm.sh/hook": events}}


@real_servers.required
class Charts(LivedIn):
    @classmethod
    def setUpClass(cls):
        cls.begin("livecharts")
        cls.settle()

    def install_by_hand(self, *objects):
        self.site.laptop.push(json.dumps({"objects": objects}).encode(), "/root/by-hand.json")
        self.helm("upgrade --install shop ./any_chart -f by-hand.json --set persistence=true,auth.password=hunter2")

    @with_each_helm
    def test_a_release_from_before_is_taken_over_and_keeps_what_it_had(self):
        self.install_by_hand(settings("own"))
        assert_volume_is_intact = self.bind_volume()
        self.chart("shop", settings("own"))
        shown = self.site.run(*APPLY, "--dry-run", "--diff").check().out
        self.assertRegex(
            shown, r"(?s)loses these values.*: auth.password, persistence.*take over the Helm release shop"
        )
        self.assertIn(f"--allow-delete PersistentVolumeClaim/{self.space}/data", shown)
        self.assertNotIn("hunter2", shown)
        self.assert_does(["takeOver ConfigMap/own", "keep PersistentVolumeClaim/data"])
        self.addons.clear()
        self.assert_does(["keep ConfigMap/own"], "--prune")
        assert_volume_is_intact()
        self.assertEqual((self.field("cm/own"), self.helm("list -q")), ("own", "shop\n"))

    @with_each_helm
    def test_a_claim_moves_from_a_chart_to_an_earlier_addon_and_back(self):
        self.chart("shop", settings("own"), persistence=True)
        self.run_apply()
        assert_volume_is_intact = self.bind_volume()
        self.manifests("storage", claim())
        self.chart("shop", settings("own"))
        self.addons.reverse()
        self.assert_does(["takeOver PersistentVolumeClaim/data", "keep PersistentVolumeClaim/data"], "--prune")
        del self.addons[0]
        self.chart("shop", settings("own"), persistence=True)
        self.run_apply("--prune")
        assert_volume_is_intact()

    @with_each_helm
    def test_helm_deletes_what_the_plan_says_and_a_claim_only_by_name(self):
        self.chart("shop", settings("own"), settings("old"), persistence=True)
        self.run_apply()
        self.bind_volume()
        self.chart("shop", settings("own"))
        flag = f"--allow-delete=pvc/{self.space}/data"
        deleted = ["ConfigMap/old", "PersistentVolumeClaim/data", f"PersistentVolume/{self.space}-data"]
        done = self.assert_does([f"delete {each}" for each in deleted], flag)
        self.assertIn("delete PersistentVolumeClaim data", done["plan"][0]["action"].replace("ConfigMap old, ", ""))
        self.assertEqual(self.field("cm/old"), "")
        self.kubectl("wait", "--for=delete", "pvc/data")

    @with_each_helm
    def test_drift_is_corrected_without_new_random_values(self):
        self.chart("shop", settings("own"), workload("app"), random=True, twice=True)
        self.run_apply()
        password = self.field("secret/random", "{.data.password}")
        self.assertEqual(self.field("cm/twice", "{.data.a}"), "last")
        self.kubectl("delete", "deployment", "app")
        self.kubectl("patch", "configmap", "own", "-p", '{"data": {"a": "edited"}}')
        self.assert_does(["add Deployment/app", "change ConfigMap/own"])
        self.assertEqual(self.field("secret/random", "{.data.password}"), password)
        self.assertEqual(len(json.loads(self.helm("history shop -o json"))), 1)

        self.kubectl("scale", "deployment", "app", "--replicas=1")
        self.chart("shop", settings("own", b="2", **({"a": None} if self.major == 3 else {})), workload("app"))
        changes = ["change Deployment/app", "change ConfigMap/own", "delete Secret/random", "delete ConfigMap/twice"]
        self.assertIn("takes spec.replicas from kubectl", json.dumps(self.assert_does(changes)))
        self.assertEqual(
            (self.field("deploy/app", "{.spec.replicas}"), self.field("cm/own", "{.data}")), ("0", '{"b":"2"}')
        )

        self.helm("rollback shop 1")
        self.assertIn("its release was changed by hand", self.run_apply()["plan"][0]["action"])
        self.helm("uninstall shop")
        done = self.assert_does(["add Deployment/app", "add ConfigMap/own"])
        self.assertIn("its release is gone", done["plan"][0]["action"])

    @with_each_helm
    def test_a_renamed_addon_is_refused_and_a_moved_one_leaves_nothing_behind(self):
        role = item("ClusterRole", self.space, "rbac.authorization.k8s.io/v1")
        entry = self.chart("shop", settings("own"), role)
        self.run_apply()
        entry["name"] = "store"
        self.assert_refused("belongs to the add-on shop.*\n.*old name again; or first .*--prune", "--prune")
        entry |= {"name": "shop", "namespace": f"{self.space}-new"}
        done = self.assert_does(
            [f"add Namespace/{self.space}-new", "add ConfigMap/own", f"takeOver ClusterRole/{self.space}"]
        )
        self.assertIn(f"move the add-on shop from the namespace {self.space} to", done["plan"][0]["action"])
        self.assertEqual(done["unlistedAddons"], [f"shop: ConfigMap own, its release in the namespace {self.space}"])
        self.assert_does(["delete ConfigMap/own"], "--prune-addons")
        self.assertEqual((self.helm("list -q"), self.field("cm/own")), ("", ""))
        self.assertEqual(self.field(f"clusterrole/{self.space}"), self.space)

    @with_each_helm
    def test_hooks_pass_the_guard_and_skipped_ones_are_named(self):
        cleanup = item("ConfigMap", "cleanup", metadata=hook("pre-delete"))
        self.chart("shop", claim(**hook("pre-install,pre-upgrade")), cleanup, settings("own"))
        self.assert_does(["runHook PersistentVolumeClaim/data", "add ConfigMap/own"])
        assert_volume_is_intact = self.bind_volume()
        self.addons[0]["values"]["random"] = True
        self.assert_refused("data is a hook, which Helm deletes")
        self.addons.clear()
        self.assertIn("deletion hooks do not run (ConfigMap", self.site.run(*APPLY, "--prune", "--dry-run").out)
        assert_volume_is_intact()

    @with_each_helm
    def test_what_helm_would_refuse_is_refused_in_the_plan(self):
        self.by_hand(settings("foreign"))
        for objects, values, says in (
            ([settings("foreign")], {}, "foreign: it exists already.*\n.*kubectl annotate"),
            ([item("Nothing", "a", "example.com/v1")], {}, "has no kind Nothing of example.com/v1"),
            ([workload("app", replicas=-1)], {}, "spec.replicas: Invalid value"),
            ([], {"broken": True}, "a value is missing"),
        ):
            self.chart("shop", *objects, **values)
            self.assert_refused(says)
        self.chart("shop", settings("own") | {"dta": {}})
        if self.major == 4:
            self.assert_refused(".dta: field not declared")
        else:
            self.assert_does(["add ConfigMap/own"])

    @with_each_helm
    def test_a_chart_brings_the_kinds_that_it_uses_and_their_drift_is_corrected(self):
        kind = f"Order{self.major}"
        sh(self.site.laptop, "rm -rf /root/with_crds; cp -r /root/any_chart /root/with_crds")
        self.publish("with_crds/crds/a.yaml", definition(kind))
        order = item(kind, "first", "example.com/v1", spec={"size": 1})
        self.chart("shop", order)["chart"] = "./with_crds"
        self.assert_does([f"add CustomResourceDefinition/{kind.lower()}s.example.com", f"add {kind}/first"])
        self.kubectl("patch", f"{kind}/first", "--type=merge", "-p", '{"spec": {"size": 2}}')
        self.addons[0]["values"]["twice"] = True
        self.assert_does([f"change {kind}/first", "add ConfigMap/twice"])

    def test_a_release_that_helm_3_made_goes_on_with_helm_4(self):
        self.start_over(3)
        self.chart("shop", workload("app"), settings("own", a="1", b="2"))
        self.run_apply()
        sh(self.site.laptop, "ln -sf /opt/helm4/helm /usr/bin/helm")
        self.kubectl("scale", "deployment", "app", "--replicas=1")
        self.chart("shop", workload("app"), settings("own", a="1"))
        self.assert_does(["change Deployment/app", "change ConfigMap/own"])
        sh(self.site.laptop, "rm /usr/bin/helm")
        self.assertEqual(self.run_apply()["warnings"], [])

    def test_the_plan_removes_no_field_that_helm_3_leaves(self):
        self.start_over(3)
        self.chart("shop", settings("moved", a="1", b="2"), item("Secret", "login", stringData={"old": "1"}))
        self.run_apply()
        login = item("Secret", "login", stringData={"new": "2"})
        self.chart("shop", login)
        self.manifests("other", settings("moved", a="1"))
        self.run_apply()
        self.addons.pop()
        self.chart("shop", settings("moved", a="1"), login)
        self.assert_does(["keep ConfigMap/moved"], "--prune")
        self.assertEqual(self.field("cm/moved", "{.data}"), '{"a":"1","b":"2"}')
        self.assertEqual(list(json.loads(self.field("secret/login", "{.data}"))), ["new", "old"])
        self.kubectl("patch", "configmap", "moved", "-p", '{"data": {"b": null}}')
        self.kubectl("patch", "secret", "login", "-p", '{"data": {"old": null}}')
        self.addons[0]["values"]["twice"] = True
        self.assert_does(["add ConfigMap/twice"])
        self.assertEqual(self.field("cm/moved", "{.data}"), '{"a":"1"}')
        self.assertEqual(list(json.loads(self.field("secret/login", "{.data}"))), ["new"])

    def test_a_record_of_0_2_0_is_completed_from_the_cluster(self):
        self.install_by_hand(settings("own"))
        self.chart("shop", settings("own"), persistence=True)
        sh(self.control, "sleep 1")  # creation times are whole seconds
        self.run_apply()
        secret = ("secret", "--namespace=kube-system", "kcluster-addon-shop")
        record = json.loads(self.kubectl("get", *secret, "-o", "go-template={{.data.record | base64decode}}"))
        for key in ("sequence", "timeoutSeconds", "adopted", "formerNamespaces"):
            del record[key]
        record["objects"] = [each | {"kept": False} for each in record["objects"]]
        self.kubectl("patch", *secret, "-p", json.dumps({"stringData": {"record": json.dumps(record)}}))
        self.site.laptop.push(json.dumps(self.addons[0]["values"]).encode(), "/root/same.json")
        self.helm("upgrade shop ./any_chart -f same.json")  # without a description, as 0.2.0 did
        self.assertEqual(self.run_apply()["plan"], [])
        self.addons.clear()
        self.assertCountEqual(
            rows(self.run_apply("--prune")), ["keep ConfigMap/own", "keep PersistentVolumeClaim/data"]
        )
        self.assertEqual(self.helm("list -q"), "shop\n")

    def test_ciliums_default_pool_is_compared_with_the_machines(self):
        config = settings("cilium-config", ipam="cluster-pool")
        self.chart("cilium", config)
        config["data"]["cluster-pool-ipv4-cidr"] = "192.168.1.0/24"
        self.assertIn("would cut the machines off", self.site.refused("--dry-run"))
        config["data"]["cluster-pool-ipv4-cidr"] = "192.168.0.0/16"
        self.assertIn("once the cluster has grown", json.dumps(self.run_apply("--dry-run")["warnings"]))
