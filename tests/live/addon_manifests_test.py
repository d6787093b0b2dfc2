"""Manifests on a cluster where people and controllers change things too."""

import json

import real_servers
from kclab.settings import CACHE, KUBERNETES
from kclab.shell import wait
from live.lived_in import CLAIM_SPEC, LivedIn, claim, definition, item, rows, settings, workload
from live.recovery_test import webhook
from live.ssh_site import APPLY


def job(argument, **spec):
    """It is complete without a pod."""
    pod = workload("job", container={"env": [{"name": "RUN", "value": argument}]})["spec"]["template"]["spec"]
    spec |= {"completions": 0, "template": {"spec": pod | {"restartPolicy": "Never"}}}
    return item("Job", "migrate", "batch/v1", spec=spec)


def secret(**texts):
    return item("Secret", "login", stringData=texts)


@real_servers.required
class Manifests(LivedIn):
    @classmethod
    def setUpClass(cls):
        cls.begin("liveaddonfiles")
        cls.settle()

    def own(self, name, owner):
        """As an operator does."""
        kind, uid = self.field(owner, "{.kind} {.metadata.uid}").split()
        reference = {"apiVersion": self.field(owner, "{.apiVersion}"), "kind": kind, "uid": uid}
        reference["name"] = owner.partition("/")[2]
        self.kubectl("patch", name, "-p", json.dumps({"metadata": {"ownerReferences": [reference]}}))

    def test_drift_is_shown_in_a_diff_and_by_the_exit_code_and_is_corrected(self):
        self.manifests("app", workload("app"), settings("own"), secret(user="me", password="first-secret", old="x"))
        self.run_apply()
        self.assertEqual(self.site.run(*APPLY, "--dry-run", "--exit-code").code, 0)
        self.kubectl("delete", "deployment", "app")
        self.kubectl("patch", "configmap", "own", "-p", '{"data": {"a": "edited", "theirs": "stays"}}')
        self.manifests("app", workload("app"), settings("own"), secret(user="me", password="second-secret"))
        shown = self.site.run(*APPLY, "--dry-run", "--exit-code", "--diff")
        self.assertEqual(shown.code, 4)
        self.assertRegex(shown.out, r"(?s)1 to add, 2 to change.*-  a: edited\n +\+  a: \"1\".*-  old: .*masked, new")
        self.assertNotRegex(shown.out + shown.err, "-secret|Zmlyc3Q|c2Vjb25k")
        self.assert_does(["add Deployment/app", "change ConfigMap/own", "change Secret/login"])
        self.assertEqual(self.field("cm/own", "{.data}"), '{"a":"1","theirs":"stays"}')
        self.assertEqual(self.field("secret/login", "{.data.old}"), "")
        self.assertEqual(self.site.run(*APPLY, "--exit-code").code, 3)

    def test_prune_follows_owners_namespaces_and_definitions(self):
        tenant, space = item("Tenant", "acme", "example.com/v1"), f"{self.space}-acme"
        self.manifests("tenants", definition("Tenant", "Cluster"), tenant, settings("own"))
        self.run_apply()
        self.by_hand(item("Namespace", space))
        self.by_hand(claim(), how=("apply", f"--namespace={space}"))
        self.own(f"ns/{space}", "tenant/acme")
        assert_volume_is_intact = self.bind_volume(space=space)
        self.manifests("tenants", settings("own"))
        named = ["--prune", "--allow-delete=crd/tenants.example.com", f"--allow-delete=Namespace/{space}"]
        self.assert_does([], *named)
        assert_volume_is_intact()
        self.addons.clear()
        shown = self.site.run(*APPLY, "--prune", "--dry-run").check().out
        self.assertRegex(shown, f"keep +Tenant acme: the volume claim {space}/data, the namespace {space} would be")
        done = self.run_apply(*named, f"--allow-delete=PersistentVolumeClaim/{space}/data")
        self.assertLessEqual({f"delete Namespace/{space}", "delete PersistentVolumeClaim/data"}, set(rows(done)))
        self.assertEqual(self.field("crd/tenants.example.com"), "")

    def test_an_owner_of_a_listed_object_stays_and_a_wrong_name_is_reported(self):
        self.manifests("parent", settings("parent"))
        self.manifests("child", settings("child"))
        self.run_apply()
        self.own("cm/child", "cm/parent")
        del self.addons[0]
        done = self.assert_does(["keep ConfigMap/parent"], "--prune", "--allow-delete=cm/typo")
        self.assertRegex(json.dumps(done["warnings"]), "cm/typo matches nothing.*parent was not removed")
        self.assertIn("use KIND/NAMESPACE/NAME", self.site.refused("--allow-delete=child"))

    def test_removal_goes_backwards_and_waits_for_finalizers(self):
        database = item("Database", "db", "example.com/v1", {"finalizers": ["example.com/backup"]})
        self.manifests("a-operator", definition("Database"), workload("operator"))
        self.manifests("b-databases", database, timeout="4s")
        self.run_apply()
        self.addons.clear()
        self.assertEqual(self.run_apply("--prune-nodes")["unlistedAddons"], ["a-operator", "b-databases"])
        self.assertRegex(self.site.refused("--prune"), "(?s)finalizer example.com/backup.*these stay.*Database")
        self.assertEqual(self.field("deployment/operator"), "operator")
        self.kubectl("patch", "database/db", "--type=merge", "-p", '{"metadata": {"finalizers": null}}')
        self.assert_does(
            ["delete Deployment/operator", "keep CustomResourceDefinition/databases.example.com"], "--prune"
        )

    def test_a_finished_job_is_replaced_and_an_expired_one_does_not_run_again(self):
        self.manifests("app", job("1"))
        self.run_apply()
        self.manifests("app", job("2", ttlSecondsAfterFinished=0))
        self.assert_does(["replace Job/migrate"])
        wait("the Job to expire", 60, lambda: not self.field("job/migrate"), 0.3)
        self.manifests("app", job("2", ttlSecondsAfterFinished=0), settings("own"))
        self.assert_does(["add ConfigMap/own"])

    def test_an_immutable_field_is_refused_in_the_plan_unless_the_object_is_named(self):
        self.manifests("app", settings("own"), workload("app"))
        self.run_apply()
        self.manifests("app", settings("own", a="2"), workload("app", label="other"))
        flag = f"--allow-delete Deployment/{self.space}/app"
        self.assert_refused(f"app.yaml.*spec.selector.*immutable\n.*{flag}")
        self.assert_does(["change ConfigMap/own", "replace Deployment/app"], *flag.split())
        self.manifests("app", settings("own", a="2"), workload("app", replicas=-1))
        self.assert_refused("spec.replicas", *flag.split())

    def test_a_scale_down_deletes_a_claim_only_by_name(self):
        spec = {"volumeClaimTemplates": [{"metadata": {"name": "data"}, "spec": CLAIM_SPEC}]}
        spec["persistentVolumeClaimRetentionPolicy"] = {"whenScaled": "Delete"}
        self.manifests("db", workload("db", "StatefulSet", **spec))
        self.run_apply()
        self.kubectl("scale", "statefulset/db", "--replicas=1")
        wait("its claim", 60, lambda: self.field("pvc/data-db-0"), 0.3)
        self.assert_refused("would delete PersistentVolumeClaim .*data-db-0")
        flag = f"--allow-delete=pvc/{self.space}/data-db-0"
        self.assert_does(["change StatefulSet/db", "delete PersistentVolumeClaim/data-db-0"], flag)

    def test_what_a_controller_has_set_stays_unless_it_is_forced(self):
        target = {"apiVersion": "apps/v1", "kind": "Deployment", "name": "app"}
        scaler = {"scaleTargetRef": target, "minReplicas": 2, "maxReplicas": 3}
        objects = [workload("app", replicas=1), item("HorizontalPodAutoscaler", "app", "autoscaling/v2", spec=scaler)]
        self.addCleanup(self.kubectl, "delete", "--ignore-not-found", "hpa,deployment", "app")
        self.manifests("app", *objects, settings("own"))
        self.run_apply()
        wait("the autoscaler", 90, lambda: self.field("deploy/app", "{.spec.replicas}") == "2", 0.5)
        self.kubectl("patch", "cm/own", "--field-manager=injector", "-p", '{"data": {"a": "injected"}}')
        objects[0]["spec"]["minReadySeconds"] = 1
        self.manifests("app", *objects, settings("own", a="1", b="2"))
        done = self.assert_does(["change Deployment/app", "change ConfigMap/own"])
        self.assertRegex(json.dumps(done), "spec.replicas stays as kube-controller-manager.*data.a stays as injector")
        self.assertEqual(self.field("deploy/app", "{.spec.replicas} {.metadata.generation}"), "2 3")
        self.kubectl("delete", "hpa", "app")  # it would undo the forced replicas within 15 s
        self.manifests("app", objects[0], settings("own", a="1", b="2"))
        self.assertIn("takes data.a from injector", json.dumps(self.run_apply("--force-conflicts")))
        self.assertEqual((self.field("cm/own", "{.data.a}"), self.field("deploy/app", "{.spec.replicas}")), ("1", "1"))

    def test_a_placeholder_for_a_controller_and_an_odd_name_cause_no_noise(self):
        rbac, selector = "rbac.authorization.k8s.io/v1", {"rbac.authorization.k8s.io/aggregate-to-view": "true"}
        rule = {"clusterRoleSelectors": [{"matchLabels": selector}]}
        self.manifests("app", item("ClusterRole", "a b#c?d", rbac, aggregationRule=rule, rules=[]))
        self.run_apply()
        wait("its rules", 30, lambda: self.field("clusterrole/a b#c?d", "{.rules[0]}"), 0.3)
        again = self.site.run(*APPLY, "--dry-run")
        self.assertEqual((again.out, again.err), ("no changes\n", ""))

    def test_objects_from_kubectl_apply_lose_what_the_manifest_drops(self):
        variables = [{"name": name, "value": "1"} for name in "AB"]
        ports = [{"containerPort": 80}]
        self.by_hand(workload("app", container={"env": variables, "ports": ports}), settings("users", a="1", b="2"))
        self.by_hand(settings("server", a="1", b="2"), how=("apply", "--server-side"))
        self.by_hand(workload("patched"))
        self.kubectl("label", "cm/users", "by=hand")
        patch = item("Deployment", "patched", "apps/v1", {"labels": {"extra": "label"}})
        objects = [settings("users", a="1", b="2"), settings("server"), patch]
        self.manifests("app", workload("app", container={"env": variables[:1], "ports": ports}), *objects)
        planned = self.run_apply("--dry-run", "--diff")["addons"][0]["objects"]
        removed = [[line for line in each["diff"].splitlines()[2:] if line.startswith("-")] for each in planned]
        self.assertEqual(
            [[line.strip("- ") for line in each] for each in removed], [["name: B", 'value: "1"'], [], ['b: "2"'], []]
        )
        self.run_apply()
        self.assertEqual(self.field("deploy/app", "{..env[*].name}"), "A")
        self.manifests("app", settings("users"), settings("server"), patch)
        self.assert_does(["change ConfigMap/users"], "--prune")
        self.assertEqual(self.field("cm/users", "{.data} {.metadata.labels}"), '{"a":"1"} {"by":"hand"}')
        self.assertEqual((self.field("deploy/app"), self.field("cm/server", "{.data}")), ("app", '{"a":"1"}'))

    def test_two_addons_with_one_object_do_not_fight(self):
        self.manifests("first", settings("shared", a="1"))
        self.manifests("second", settings("shared", b="2"))
        done = self.assert_does(["add ConfigMap/shared"] * 2)
        self.assertIn("both have ConfigMap", json.dumps(done["warnings"]))
        self.assertEqual(self.field("cm/shared", "{.data}"), '{"b":"2"}')
        self.addons.pop()
        self.assert_does(["change ConfigMap/shared", "keep ConfigMap/shared"], "--prune")

    def test_every_fault_is_refused_at_once_with_file_and_object_and_no_password(self):
        twice = {"env": [{"name": "A", "value": "1"}] * 2}
        faults = {
            "typo": (settings("typo") | {"dta": {}}, ".dta: field not declared"),
            "twice": (workload("twice", container=twice), "duplicate entries"),
            "login": (secret(password=918273645), "password: expected string"),
            "old": (item("Ingress", "old", "networking.k8s.io/v1beta1"), "no kind Ingress"),
            "unknown": (item("Nothing", "unknown", "example.com/v1"), "no kind Nothing"),
            "lost": (item("ConfigMap", "lost", metadata={"namespace": "nowhere"}), "nowhere does not exist"),
        }
        self.manifests("app", *(each for each, _ in faults.values()))
        said = self.assert_refused("cannot be applied")
        for name, (_, why) in faults.items():
            self.assertRegex(said, rf"app \(/root/app.yaml\): \w+ \S*/{name}: .*{why}")
        self.assertNotIn("918273645", said)
        self.manifests("app", workload("app", replicas=-1), namespace=f"{self.space}-new")
        self.assert_refused("spec.replicas: Invalid value")

    def test_what_kubectl_accepts_is_accepted(self):
        self.by_hand(workload("exported"))
        exported = self.kubectl("get", "deployment", "-o", "yaml", "--show-managed-fields")
        self.kubectl("delete", "deployment", "exported")
        laptop = self.site.laptop
        for path, text in (
            ("plain/exported.yaml", exported),
            ("plain/comments.yaml", "# nothing yet\n"),
            ("plain/twice.yaml", "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: twice}\ndata: {a: x, a: z}\n"),
            ("built/kustomization.yaml", "configMapGenerator: [{name: built, literals: [a=1]}]\n"),
        ):
            laptop.push(text.encode(), f"/root/{path}")
        self.listed({"name": "app", "manifests": ["~/plain", "built"], "namespace": self.space})
        self.assertIn("kubectl is not in this machine's PATH", self.site.refused())
        laptop.push(CACHE / f"bin/kubernetes-{KUBERNETES}/kubectl", "/usr/bin/kubectl", "0755")
        self.assertRegex(" ".join(rows(self.run_apply())), r"Deployment/exported .*twice add ConfigMap/built-\w+$")
        self.assertEqual((self.run_apply()["plan"], self.field("cm/twice", "{.data.a}")), ([], "z"))

    def test_a_daemon_set_that_pod_security_refuses_is_explained(self):
        self.kubectl("label", f"ns/{self.space}", "pod-security.kubernetes.io/enforce=restricted")
        self.addCleanup(self.kubectl, "delete", "daemonset", "agent")
        self.manifests("agent", workload("agent", "DaemonSet"), timeout="10s")
        self.assertRegex(self.site.refused(), "DaemonSet .*agent: .*violates PodSecurity")

    def test_a_replica_that_fits_no_node_is_not_waited_for_within_max_unavailable(self):
        self.addCleanup(self.kubectl, "delete", "deployment", "operator")
        strategy = {"rollingUpdate": {"maxUnavailable": "50%"}}
        ports = [{"containerPort": 8080, "hostPort": 18080}]
        self.manifests("app", workload("operator", replicas=2, strategy=strategy, container={"ports": ports}))
        self.assertRegex(json.dumps(self.run_apply()["warnings"]), "maxUnavailable.*1 of 2 pods are ready.*free ports")

    def test_a_webhook_that_is_down_blocks_no_run_of_an_unchanged_file(self):
        self.manifests("app", settings("own"))
        self.run_apply()
        lost = webhook(["configmaps"], ["UPDATE"])
        lost["webhooks"][0]["namespaceSelector"] = {"matchLabels": {"kubernetes.io/metadata.name": self.space}}
        self.by_hand(lost)
        self.addCleanup(self.kubectl, "delete", "validatingwebhookconfiguration", "lost")
        wait("the webhook", 30, lambda: "could not be compared" in json.dumps(self.run_apply()["warnings"]), 0.5)
        self.manifests("app", settings("own", a="2"))
        self.assertEqual(rows(self.run_apply("--dry-run")), ["unknown ConfigMap/own"])
