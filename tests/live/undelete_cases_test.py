"""`etcd undelete` in the situations that users have reported, with the real Helm, local-path and MetalLB."""

import json
import os
import random
import re
from pathlib import Path

import real_servers
from kclab import web
from kclab.settings import CONTROL, KUBERNETES
from kclab.shell import wait
from live.changes import kcluster, sh
from live.curriculum_test import WithNamedAddons
from live.lived_in import CLAIM_SPEC, definition, item, settings, workload
from live.protected_site import FROM_FILE
from live.undeleted_release import RBAC, UndeletedRelease, database

BACKUP = "/root/backup.tar"
SEED = int(os.environ.get("KCLUSTER_SEED", "1"))
POLICY = item("NetworkPolicy", "deny", "networking.k8s.io/v1", spec={"podSelector": {}})
ADMISSION = "admissionregistration.k8s.io/v1"


def with_status(kind):
    defined = definition(kind)
    defined["spec"]["versions"][0]["subresources"] = {"status": {}}
    return defined


def token_of(account):
    metadata = {"annotations": {"kubernetes.io/service-account.name": account}}
    return item("Secret", f"{account}-token", metadata=metadata, type="kubernetes.io/service-account-token")


def many_kinds():
    scratch = {"name": "scratch", "ephemeral": {"volumeClaimTemplate": {"spec": CLAIM_SPEC}}}
    target = {"apiVersion": "apps/v1", "kind": "Deployment", "name": "front"}
    role = {"apiGroup": "rbac.authorization.k8s.io", "kind": "Role", "name": "reader"}
    pod = workload("job")["spec"]["template"]["spec"] | {"restartPolicy": "Never"}
    yearly = {"schedule": "0 0 1 7 *", "jobTemplate": {"spec": {"template": {"spec": pod}}}}
    return [
        *(settings(f"map-{number}") for number in range(12)),
        *(item("Parcel", f"parcel-{number}", "example.com/v1", spec={"a": 1}) for number in range(4)),
        item("Secret", "login", stringData={"a": "1"}),
        item("ServiceAccount", "default", imagePullSecrets=[{"name": "login"}]),
        item("ServiceAccount", "ci"),
        token_of("ci"),
        item("Role", "reader", RBAC, rules=[{"apiGroups": [""], "resources": ["pods"], "verbs": ["get"]}]),
        item("RoleBinding", "reader", RBAC, roleRef=role, subjects=[{"kind": "ServiceAccount", "name": "ci"}]),
        POLICY,
        item("LimitRange", "limits", spec={"limits": [{"type": "Container", "default": {"memory": "100Mi"}}]}),
        item("ResourceQuota", "quota", spec={"hard": {"pods": "20"}}),
        item("Service", "front", spec={"type": "NodePort", "selector": {"app": "front"}, "ports": [{"port": 80}]}),
        item("PodDisruptionBudget", "front", "policy/v1", spec={"maxUnavailable": 1, "selector": {}}),
        item("HorizontalPodAutoscaler", "front", "autoscaling/v2", spec={"scaleTargetRef": target, "maxReplicas": 1}),
        item("CronJob", "yearly", "batch/v1", spec=yearly),
        workload("front", replicas=1),
        workload("paused", replicas=1),
        workload("cache", "StatefulSet", pod={"volumes": [scratch]}, replicas=1),
        workload("agent", "DaemonSet"),
    ]


@real_servers.required
class UndeleteCases(UndeletedRelease, WithNamedAddons):
    """On the README's cluster with the three add-ons. Each test has its own namespace, and runs alone."""

    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.boot("liveundeletecases", (CONTROL,), KUBERNETES)
        (cls.node,) = cls.site.nodes
        cls.site.machines[CONTROL]["taints"] = []
        cls.site.laptop.push(Path(real_servers.from_conda("kubernetes-helm", "helm")), "/usr/bin/helm", "0755")
        metallb = {"name": "metallb", "addresses": "192.168.1.240-192.168.1.243"}
        cls.site.document |= {"profile": "hardened", "addons": ["metrics-server", "local-path", metallb]}
        cls.site.declines_firewall = False
        cls.site.apply("--skip-check")
        erasing = {"provisioner": "rancher.io/local-path", "volumeBindingMode": "WaitForFirstConsumer"}
        web.apply(cls.cluster, item("StorageClass", "erasing", "storage.k8s.io/v1", **erasing))
        web.apply(cls.cluster, with_status("Parcel"))

    def setUp(self):
        self.space = re.sub("[^a-z]+", "-", self._testMethodName)[5:40].strip("-")
        self.addCleanup(self.cluster.kubectl, "delete", "namespace", self.space, "--wait=false")

    def kubectl(self, *words):
        return self.cluster.kubectl("-n", self.space, *words).check().out

    def field(self, name, path):
        return self.kubectl("get", name, "-o", f"jsonpath={{{path}}}")

    def create(self, *objects, flags=()):
        web.apply(self.cluster, item("Namespace", self.space))
        self.node.push(json.dumps({"apiVersion": "v1", "kind": "List", "items": objects}).encode(), "/root/objects")
        self.kubectl("apply", "-f", "/root/objects", *flags)
        for each in objects:
            if each["kind"] in ("Deployment", "StatefulSet", "DaemonSet"):
                self.kubectl("rollout", "status", f"{each['kind']}/{each['metadata']['name']}", "--timeout=3m")

    def back_up(self):
        kcluster(self.node, "etcd", "backup", BACKUP).check()

    def undelete(self, *words):
        return kcluster(self.node, "etcd", "undelete", BACKUP, "--yes", *words)

    def assert_fails(self, done, pattern):
        self.assertEqual(done.code, 1, done)
        self.assertRegex(done.err, pattern)

    def create_database(self, **claim):
        each = database()
        each["spec"]["volumeClaimTemplates"][0]["spec"] = CLAIM_SPEC | claim
        self.create(each)
        self.kubectl("exec", "db-0", "--", "sh", "-c", "echo rows >/data/table")
        return each, self.field("pvc/data-db-0", ".spec.volumeName")

    def table(self):
        return self.kubectl("exec", "db-0", "--", "sh", "-c", "cat /data/table || true")

    def test_a_helm_release_has_its_rows_and_addresses_and_can_be_upgraded(self):
        self.assert_release_comes_back()

    def test_a_terminating_claim_keeps_its_data_although_its_class_erases(self):
        _, volume = self.create_database(storageClassName="erasing")
        self.back_up()
        self.kubectl("delete", "pvc/data-db-0", "--wait=false")
        self.assertRegex(self.undelete("-n", self.space, "--dry-run").check().out, f"retain +PersistentVolume {volume}")
        self.assertEqual(self.field(f"pv/{volume}", ".spec.persistentVolumeReclaimPolicy"), "Delete")
        self.assert_fails(self.undelete("-n", self.space), "(?s)set to Retain.*pvc-protection .* db-0.*--replace")
        self.undelete("-n", self.space, "--replace").check()
        self.assertEqual((self.table(), self.field("pvc/data-db-0", ".spec.volumeName")), ("rows\n", volume))

    def test_a_claim_that_was_made_again_gets_its_old_volume_and_the_newer_one_stays(self):
        each, volume = self.create_database()
        self.back_up()
        self.kubectl("delete", "statefulset/db", "pvc/data-db-0")
        self.create(each)
        self.kubectl("exec", "db-0", "--", "sh", "-c", "echo newer >/data/table")
        newer = self.field("pvc/data-db-0", ".spec.volumeName")
        self.assert_fails(self.undelete("-n", self.space, "statefulset", "db"), f"its data is in the volume {volume}")
        self.undelete("-n", self.space, "--replace").check()
        self.assertEqual(self.table(), "rows\n")
        self.assertEqual(sh(self.node, f"cat /opt/local-path-provisioner/{newer}_*/table"), "newer\n")
        self.assertEqual(self.field(f"pv/{newer}", r".metadata.annotations.kcluster\.dev/expires"), "false")

    def test_no_pod_starts_while_its_policy_is_refused(self):
        self.create(POLICY, workload("front", replicas=1))
        self.back_up()
        self.kubectl("delete", "namespace", self.space)
        rule = {"apiGroups": ["*"], "apiVersions": ["*"], "operations": ["CREATE"], "resources": ["networkpolicies"]}
        refusal = {"matchConstraints": {"resourceRules": [rule]}, "validations": [{"expression": "false"}]}
        binding = {"policyName": "no", "validationActions": ["Deny"]}
        web.apply(self.cluster, item("ValidatingAdmissionPolicy", "no", ADMISSION, spec=refusal))
        web.apply(self.cluster, item("ValidatingAdmissionPolicyBinding", "no", ADMISSION, spec=binding))
        self.node.push(json.dumps(POLICY).encode(), "/root/policy")
        is_admitted = lambda: self.cluster.kubectl("create", "--dry-run=server", "-f", "/root/policy").ok  # noqa: E731
        try:
            wait("the rule", 30, lambda: not is_admitted(), 0.5)
            self.assert_fails(self.undelete("-n", self.space), "(?s)deny: .*denied request.*front: it was held back")
            self.assertEqual(self.kubectl("get", "deployments", "-o", "name"), "")
        finally:
            self.kubectl("delete", "validatingadmissionpolicybinding/no", "validatingadmissionpolicy/no")
        wait("the rule to go", 30, is_admitted, 0.5)
        self.undelete("namespace", self.space).check()

    def test_a_definition_brings_its_resources_with_their_status_and_what_they_owned(self):
        defined = with_status("Import")
        web.apply(self.cluster, defined)
        self.kubectl("wait", "--for=condition=Established", "crd/imports.example.com")
        self.create(item("Import", "first", "example.com/v1", spec={"from": "a"}))
        self.kubectl("patch", "import/first", "--subresource=status", "--type=merge", "-p", '{"status":{"done":true}}')
        owner = {"apiVersion": "example.com/v1", "kind": "Import", "name": "first"}
        owner["uid"] = self.field("import/first", ".metadata.uid")
        self.create(item("ConfigMap", "result", metadata={"ownerReferences": [owner]}))
        self.back_up()
        self.kubectl("delete", "crd/imports.example.com", "configmap/result", "--ignore-not-found")
        self.undelete("crd/imports.example.com").check()
        self.assertEqual(self.field("import/first", ".status.done"), "true")
        self.assertEqual(
            self.field("cm/result", "..ownerReferences[0].uid"), self.field("import/first", ".metadata.uid")
        )

        defined["spec"]["versions"][0]["schema"]["openAPIV3Schema"] = {"type": "object"}
        web.apply(self.cluster, defined)
        self.assert_fails(
            self.undelete("crd", "imports.example.com"), "imports.example.com: .*differs in spec.versions"
        )
        self.undelete("crd/imports.example.com", "--replace").check()
        self.assertEqual(self.field("import/first", ".spec.from"), "a")

    def test_a_finalizer_that_holds_the_namespace_is_named_with_a_remedy(self):
        self.create(item("ConfigMap", "held", metadata={"finalizers": ["example.com/keep"]}), settings("free"))
        self.back_up()
        self.kubectl("delete", "namespace", self.space, "--wait=false")
        failed = self.undelete("-n", self.space, "--timeout=10s")
        self.assert_fails(failed, "held: it is still being deleted: the finalizer example.com/keep holds it")
        sh(self.node, "export KUBECONFIG=/etc/kubernetes/admin.conf; " + re.search("kubectl patch .*", failed.err)[0])
        self.undelete("-n", self.space).check()
        self.assertEqual(self.field("cm/held", ".metadata.finalizers[0]"), "example.com/keep")
        self.kubectl("patch", "cm/held", "--type=merge", "-p", '{"metadata":{"finalizers":null}}')

    def test_a_killed_run_is_finished_by_the_next_and_each_object_is_back_or_has_its_row(self):
        def state():
            found = json.loads(self.kubectl("get", "-f", "/root/all", "--show-managed-fields", "-o", "json"))["items"]
            return {
                f"{each['kind']} {self.space}/{each['metadata']['name']}": (
                    {key: each[key] for key in each.keys() - {"metadata", "status", "data" if "type" in each else ""}},
                    each.get("status") if each["kind"] == "Parcel" else None,
                    {
                        one["manager"]
                        for one in each["metadata"].get("managedFields", [])
                        if one["operation"] == "Apply"
                    },
                )
                for each in found
            }

        draw = random.Random(SEED)
        objects = many_kinds()
        self.create(*objects, flags=("--server-side", "--field-manager=flux"))
        sh(self.node, "cp /root/objects /root/all")
        self.kubectl("rollout", "pause", "deployment/paused")
        self.kubectl("patch", "parcel/parcel-0", "--subresource=status", "--type=merge", "-p", '{"status":{"sent":1}}')
        before = state()
        self.back_up()
        deleted = [each for each in objects if draw.random() < 0.7 or each["kind"] in ("StatefulSet", "Deployment")]
        self.kubectl(
            "delete", "--ignore-not-found", *(f"{each['kind']}/{each['metadata']['name']}" for each in deleted)
        )
        remade = [each["metadata"]["name"] for each in deleted if each["kind"] == "ConfigMap" and draw.random() < 0.3]
        self.create(*(settings(name, a="other") for name in ["unrelated", *remade]))
        killed = sh(
            self.node,
            f"""kcluster etcd undelete {BACKUP} -n {self.space} --yes >/root/plan 2>&1 & command=$!
until grep -q ACTION /root/plan; do kill -0 $command; sleep 0.005; done
sleep {draw.uniform(0, 0.3):.3f}; kill -9 $command; cat /root/plan""",
        )
        done = self.undelete("-n", self.space)
        after = state()
        context = f"KCLUSTER_SEED={SEED}\n{killed}\n{done}"
        differing = [title for title in before if before[title] != after[title]]
        self.assertEqual(sorted(differing), sorted(f"ConfigMap {self.space}/{name}" for name in remade), context)
        self.assertEqual(sorted(re.findall(r"\[ERROR] (.*?):", done.err)), sorted(differing), context)
        self.undelete("-n", self.space, "--replace").check()
        self.assertEqual(state(), before, context)
        self.assertEqual(self.field("deployment/paused", ".status.readyReplicas"), "1")

    def test_the_pool_of_a_deleted_metallb_comes_back_once_its_webhook_runs(self):
        self.site.drive("etcd", "backup", BACKUP, "--no-encrypt", *FROM_FILE)
        self.kubectl("delete", "namespace/metallb-system")
        self.site.run("etcd", "undelete", BACKUP, "-n", "metallb-system", *FROM_FILE, "--yes").check()
        pools = self.cluster.read("-n", "metallb-system", "get", "ipaddresspools,l2advertisements", "-o", "name")
        self.assertEqual(len(pools.split()), 2)

    def test_a_kind_that_the_cluster_cannot_read_either_is_no_fault_of_the_backup(self):
        defined = definition("Relic")
        web.apply(self.cluster, defined)
        self.kubectl("wait", "--for=condition=Established", "crd/relics.example.com")
        self.create(item("Relic", "old", "example.com/v1"))
        (old,) = defined["spec"]["versions"]
        both = defined | {"spec": defined["spec"] | {"versions": [old | {"storage": False}, old | {"name": "v2"}]}}
        web.apply(self.cluster, both)
        stored = '{"status":{"storedVersions":["v2"]}}'
        self.kubectl("patch", "crd/relics.example.com", "--subresource=status", "--type=merge", "-p", stored)
        web.apply(self.cluster, defined | {"spec": defined["spec"] | {"versions": [old | {"name": "v2"}]}})
        try:
            self.back_up()
            drilled = kcluster(self.node, "etcd", "drill", BACKUP).check()
            self.assertIn("nor the cluster's can read relics.example.com", drilled.err)
            self.assertIn("--exclude relics.example.com", self.undelete("-n", self.space).err)
            self.undelete("-n", self.space, "--exclude", "relics.example.com").check()
        finally:
            web.apply(self.cluster, both)
            self.kubectl("delete", "crd/relics.example.com")
