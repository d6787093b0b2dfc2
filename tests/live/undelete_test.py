"""A backup opened as a cluster: the drill, a look inside, an undelete, and the trial of an upgrade."""

import json
import os
import random
import unittest

from kclab import web
from kclab.parts.chosen import CURRENT, PREVIOUS
from kclab.parts.images import WEB_TAG
from kclab.seed import bring_images
from kclab.settings import CONTROL
from kclab.shell import wait
from live.changes import kcluster, result, sh
from live.clusters import own_lab
from live.protected_site import FROM_FILE, ProtectedSite

BACKUP, PORT = "/root/backup.tar", 30080
UNDELETE = ("etcd", "undelete", BACKUP, "--namespace", "shop")
SERVER = f"""{{terminationGracePeriodSeconds: 0, containers: [{{name: web, image: "{WEB_TAG}",
          volumeMounts: [{{name: data, mountPath: /data}}]}}]}}"""
IDLE = f"""{{template: {{spec: {{restartPolicy: Never, containers: [{{name: a, image: "{WEB_TAG}",
      command: [/web, get, 127.0.0.1, "1"]}}]}}}}, backoffLimit: 0}}"""
CLUSTER_WIDE = """
{apiVersion: v1, kind: Namespace, metadata: {name: shop, labels: {team: a}}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: disk}
spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /srv/disk},
       persistentVolumeReclaimPolicy: Retain}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: orders.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Order, plural: orders}
  versions:
  - {name: v1, served: true, storage: true,
     schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
"""
SHOP = f"""
apiVersion: apps/v1
kind: StatefulSet
metadata: {{name: db}}
spec:
  selector: {{matchLabels: {{app: db}}}}
  persistentVolumeClaimRetentionPolicy: {{whenDeleted: Delete}}
  template:
    metadata: {{labels: {{app: db}}}}
    spec: {SERVER}
  volumeClaimTemplates:
  - metadata: {{name: data}}
    spec: {{accessModes: [ReadWriteOnce], resources: {{requests: {{storage: 1Gi}}}}}}
---
apiVersion: v1
kind: Service
metadata: {{name: db}}
spec: {{type: NodePort, selector: {{app: db}}, ports: [{{port: 80, targetPort: {web.PORT}, nodePort: {PORT}}}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {{name: front}}
spec:
  selector: {{matchLabels: {{app: front}}}}
  template:
    metadata: {{labels: {{app: front}}}}
    spec: {{terminationGracePeriodSeconds: 0, containers: [{{name: web, image: "{WEB_TAG}"}}]}}
---
{{apiVersion: v1, kind: Secret, metadata: {{name: login}}, stringData: {{password: hunter2}}}}
---
{{apiVersion: v1, kind: ConfigMap, metadata: {{name: prices}}, data: {{tea: "3"}}}}
---
{{apiVersion: example.com/v1, kind: Order, metadata: {{name: first}}, spec: {{tea: 2}}}}
---
{{apiVersion: batch/v1, kind: Job, metadata: {{name: once}}, spec: {IDLE}}}
---
{{apiVersion: batch/v1, kind: CronJob, metadata: {{name: yearly}},
  spec: {{schedule: "0 0 1 7 *", jobTemplate: {{spec: {IDLE}}}}}}}
"""
LEFTOVERS = """ls -A /var/lib/kcluster /srv | grep 'kcluster-dril[l]\\|trial' || true
grep -ls 'etcd[.]sock\\|kcluster-dril[l]' /proc/[0-9]*/cmdline || true"""
SEED = int(os.environ.get("KCLUSTER_SEED", "1"))
NAME_PARTS = (" ", "é", "管理者", ":", "?", "#", "&", "$(id)", "'", '"', "\\", "\t", "+", ".", "x" * 600)
# Holds the command that runs as $command at the moment when the copy's API server has started, as $server.
FREEZE_WITH_SERVER = """until server=$(pgrep -f '^/kube-apiserver'); do kill -0 $command; sleep 0.05; done
kill -STOP $command"""


def odd_roles():
    """RBAC forbids only "/" and "%" in a name. Each part is in two of these."""
    parts = random.Random(SEED).sample(NAME_PARTS * 2, 2 * len(NAME_PARTS))
    names = ["Cluster Admins", *(f"{parts[i]}{i}{parts[i + 1]}{parts[i + 2]}" for i in range(0, len(parts), 3))]
    return [
        {"apiVersion": "rbac.authorization.k8s.io/v1", "kind": kind, "metadata": {"name": name, "labels": {"odd": "1"}}}
        for kind in ("ClusterRole", "Role")
        for name in names
    ]


class Undelete(unittest.TestCase):
    """The tests build on each other."""

    @classmethod
    def setUpClass(cls):
        cls.site = site = ProtectedSite(own_lab(cls, "liveundelete"), (CONTROL,), PREVIOUS)
        (cls.node,) = site.nodes
        site.machines[CONTROL]["taints"] = []
        site.apply()
        kcluster(cls.node, "encryption", "enable").check()
        site.await_health()
        web.bring(cls.node)
        for text, waits in (
            (CLUSTER_WIDE, "condition=Established crd/orders.example.com"),
            (SHOP, "condition=Failed job/once"),
        ):
            cls.node.push(text.encode(), "/root/objects.yaml")
            cls.shop("apply", "-f", "/root/objects.yaml")
            cls.shop("wait", "--for", *waits.split())
        roles = {"apiVersion": "v1", "kind": "List", "items": odd_roles()}
        cls.node.push(json.dumps(roles).encode(), "/root/roles.json")
        cls.shop("create", "-f", "/root/roles.json")
        if not site.cluster.kubectl("-n", "shop", "rollout", "status", "statefulset,deployment", "--timeout=2m").ok:
            raise AssertionError(cls.shop("get", "pods,pvc,pv,events"))
        kcluster(cls.node, "etcd", "backup", BACKUP).check()

    @classmethod
    def shop(cls, *words):
        return cls.site.kubectl("-n", "shop", *words)

    def get(self, name, path):
        return self.shop("get", name, "-o", f"jsonpath={{{path}}}")

    def tearDown(self):
        self.assertEqual(sh(self.node, LEFTOVERS), "")

    def await_sweeper(self):
        wait("the copy to go", 30, lambda: not sh(self.node, LEFTOVERS), 1)

    def test_1_the_drill_reads_every_object_and_fails_without_the_right_key(self):
        self.assertIn("the backup can be restored", kcluster(self.node, "etcd", "drill", BACKUP).check().out)
        keys = sh(
            self.node, "grep -oP '(?<=--encryption-provider-config=).*' /etc/kubernetes/manifests/*server.yaml"
        ).strip()
        sh(
            self.node,
            f"""cp {keys} /root/keys; cp {keys} /root/other
sed -i "s|secret: .*|secret: $(head -c 32 /dev/zero | base64)|" /root/other
mount --bind /root/other {keys}; kcluster etcd backup /root/wrong.tar; umount {keys}""",
        )
        failed = kcluster(self.node, "etcd", "drill", "/root/wrong.tar")
        self.assertEqual((failed.code, "API server cannot read secrets" in failed.err), (1, True), failed)
        failed = kcluster(self.node, "etcd", "undelete", "/root/wrong.tar", "-n", "shop", "--yes")
        self.assertEqual((failed.code, "secrets" in failed.err), (1, True), failed)
        others = failed.err.rpartition("to go on without them, add:")[2].split()
        listed = kcluster(self.node, "etcd", "objects", "/root/wrong.tar", "-n", "shop", *others).check()
        self.assertRegex(listed.out, "shop +ConfigMap +prices +20")

    def test_2a_only_root_reaches_the_copy_and_a_kill_of_its_whole_unit_leaves_nothing(self):
        seen = sh(
            self.node,
            f"""systemd-run --quiet --collect --unit=killed-drill kcluster etcd drill {BACKUP}
command=$(systemctl show --value -p MainPID killed-drill)
{FREEZE_WITH_SERVER}
cd /proc/$server; cut -d: -s -f1 net/dev; ls root/ root/etc/kubernetes/pki
own=$(awk '/^Uid/ {{print $2}}' status); echo "user $own"
for user in 65534 $own; do
  setpriv --reuid=$user --regid=$user --clear-groups head -c0 /proc/$server/root/tokens 2>&1 || true
done
for each in $command $(pgrep -P $command -x etcd) $server; do echo "score $(cat /proc/$each/oom_score_adj)"; done
kcluster status || true
systemctl kill -s KILL killed-drill""",
        )
        self.await_sweeper()
        copy, _, rest = seen.partition("user ")
        self.assertRegex(copy, r"(?s)etcd\.sock.*sa\.key")
        self.assertNotRegex(copy, r"eth0|\bvar\b|\bproc\b|ca\.key|etcd-client")
        self.assertGreater(int(rest.split()[0]), 2_000_000_000)
        self.assertEqual((rest.count("Permission denied"), rest.count("score 1000")), (2, 3), rest)
        self.assertNotIn("kcluster-drill", rest)  # it is no leftover while it runs

    def test_2b_an_early_kill_leaves_nothing_and_what_outlives_the_sweeper_is_reported(self):
        frozen = f"""kcluster etcd drill {BACKUP} --work-dir /srv >/dev/null 2>&1 & command=$!
until [ -e /srv/kcluster-drill/data ]; do kill -0 $command; sleep 0.01; done; kill -STOP $command\n"""
        sh(self.node, frozen + "kill -9 $command")
        self.await_sweeper()
        sh(self.node, frozen + "kill -9 $(pgrep -f '^sh -c trap.*/srv/kcluster-drill') $command")  # as a power cut
        for command in ("status", "doctor"):
            said = kcluster(self.node, command)
            self.assertIn("has left /srv/kcluster-drill", said.out + said.err)
        kcluster(self.node, "etcd", "objects", BACKUP, "namespaces").check()

    def test_2c_a_copy_that_is_killed_fails_the_command_and_condemns_no_backup(self):
        def with_killed_server(words):
            script = f"kcluster etcd {words} & command=$!\n{FREEZE_WITH_SERVER}\n"
            return self.node.exec(["sh", "-ec", script + "kill -9 $server; kill -CONT $command; wait $command"])

        listed, drilled = with_killed_server(f"objects {BACKUP}"), with_killed_server(f"drill {BACKUP}")
        self.assertEqual((listed.code, listed.out, "was killed" in listed.err), (1, "", True), listed)
        self.assertEqual((drilled.code, "was not checked" in drilled.out), (0, True), drilled)

    def test_2d_objects_with_any_name_verify_and_come_back(self):
        def present():
            roles = json.loads(self.shop("get", "clusterroles,roles", "-l", "odd", "-o", "json"))["items"]
            return sorted((each["kind"], each["metadata"]["name"]) for each in roles)

        wanted = sorted((each["kind"], each["metadata"]["name"]) for each in odd_roles())
        kcluster(self.node, "etcd", "verify", BACKUP).check()
        self.site.drive("etcd", "backup", BACKUP, "--no-encrypt", *FROM_FILE)
        self.shop("delete", "clusterroles,roles", "-l", "odd")
        changed = self.site.run("etcd", "objects", BACKUP, "clusterroles", "roles", "--changed", *FROM_FILE).check()
        self.assertEqual(changed.out.count(" deleted\n"), len(wanted), f"KCLUSTER_SEED={SEED}: {changed.out}")
        self.site.run(*UNDELETE, *(f"{kind}/{name}" for kind, name in wanted), *FROM_FILE, "--yes").check()
        self.assertEqual(present(), wanted, f"KCLUSTER_SEED={SEED}")

    def test_2e_a_drill_gives_way_to_an_undelete_and_then_passes(self):
        said = sh(
            self.node,
            f"""kcluster etcd drill {BACKUP} >/root/drill.log 2>&1 & command=$!
{FREEZE_WITH_SERVER}
kcluster {" ".join(UNDELETE)} --dry-run & undelete=$!
until [ -e /var/lib/kcluster/kcluster-drill/wanted ]; do kill -0 $undelete; sleep 0.05; done
kill -CONT $command; wait $undelete; wait $command; cat /root/drill.log""",
        )
        self.assertRegex(said, "(?s)nothing is missing.*the drill starts again.*the backup can be restored")

    def test_3_a_backup_shows_its_objects_and_what_has_changed(self):
        self.shop("delete", "order/first")
        self.shop("patch", "configmap/prices", "-p", '{"data": {"tea": "4"}}')
        shown = result(self.node, "etcd", "objects", BACKUP, "-n", "shop", "--changed")
        self.assertEqual(shown["changes"], {"Order shop/first": "deleted", "ConfigMap shop/prices": "changed"})
        secret = ("etcd", "objects", BACKUP, "-n", "shop", "secret/login", "-o", "yaml")
        self.assertNotRegex(kcluster(self.node, *secret).check().out, "hunter2|aHVudGVyMg")
        self.assertIn("aHVudGVyMg", kcluster(self.node, *secret, "--show-secrets").check().out)
        for words, says in ((["-n", "shpo"], "has no namespace shpo"), (["-n", "shop", "cm/x"], "has no cm/x")):
            self.assertIn(says, kcluster(self.node, "etcd", "objects", BACKUP, *words).err)

    def test_4_what_exists_is_kept_unless_it_is_to_be_replaced(self):
        kcluster(self.node, *UNDELETE, "--yes").check()
        self.assertEqual((self.get("order/first", ".spec.tea"), self.get("cm/prices", ".data.tea")), ("2", "4"))
        named = kcluster(self.node, *UNDELETE, "cm", "prices")
        self.assertEqual((named.code, "differs in data.tea" in named.err), (1, True), named)
        kcluster(self.node, *UNDELETE, "cm/prices", "--replace", "--yes").check()
        self.assertEqual(self.get("cm/prices", ".data.tea"), "3")

    def test_5_a_deleted_namespace_comes_back_from_the_laptop_and_later_writes_stay(self):
        address = self.get("service/db", ".spec.clusterIP")
        sh(self.node, "echo old >/srv/disk/kept")
        self.site.drive("etcd", "backup", BACKUP, "--no-encrypt", *FROM_FILE)
        self.site.kubectl("delete", "namespace/shop", "crd/orders.example.com")
        self.site.kubectl("create", "configmap", "later")
        self.assertIn("it gets its volume disk again", self.site.run(*UNDELETE, *FROM_FILE, "--dry-run").check().out)
        self.assertNotIn("shop", self.site.kubectl("get", "namespaces"))
        with self.site.writing("meanwhile") as acknowledged:
            self.site.run(*UNDELETE, *FROM_FILE, "--yes").check()
        numbers = sorted(int(each["n"]) for each in acknowledged.values())
        self.assertEqual(numbers, list(range(numbers[0], numbers[-1] + 1)))  # no request has failed
        self.assertEqual(sh(self.node, "cat /proc/[0-9]*/root/data/kept"), "old\n")  # as the new pod sees it
        wait("the application", 20, lambda: "db-0 saw" in web.ask_from(self.node, self.node.address, PORT), 0.5)
        claim = json.loads(self.shop("get", "pvc/data-db-0", "-o", "json"))
        self.assertEqual((claim["spec"]["volumeName"], claim["status"]["phase"]), ("disk", "Bound"))
        self.assertEqual(claim["metadata"]["ownerReferences"][0]["uid"], self.get("statefulset/db", ".metadata.uid"))
        self.assertEqual(self.get("service/db", ".spec.clusterIP"), address)
        self.assertEqual(self.get("secret/login", ".data.password"), "aHVudGVyMg==")
        self.assertEqual(
            self.shop("get", "jobs,cronjobs,orders", "-o", "name").split(),
            ["cronjob.batch/yearly", "order.example.com/first"],
        )
        self.site.kubectl("get", "configmap", "later")
        self.assertIn("nothing is missing", self.site.run(*UNDELETE, *FROM_FILE).check().out)

    def test_6_an_upgrade_is_tried_on_a_copy_which_alone_suffers_from_an_unknown_flag(self):
        bring_images(self.node, CURRENT)
        trial = ("upgrade", "plan", CURRENT, "--try")
        self.assertIn(f"on a copy, {CURRENT} has started", self.site.run(*trial, *FROM_FILE).check().out)
        frozen = f"kcluster {' '.join(trial)} >/root/trial.log 2>&1 & command=$!\n{FREEZE_WITH_SERVER}\n"
        sh(self.node, frozen + "kill -9 $command")
        self.await_sweeper()
        untried = self.node.exec(["sh", "-ec", frozen + "kill -9 $server; kill -CONT $command; wait $command"])
        said = sh(self.node, "cat /root/trial.log")
        self.assertEqual((untried.code, f"could not try {CURRENT}" in said), (1, True), said)
        # With the kubelet stopped, the flag is in the manifest and the API server runs on, as if it knew it.
        sh(
            self.node,
            "systemctl stop kubelet; sed -i '/- kube-apiserver$/a\\    - --retired=1' /etc/kub*/man*/*server.yaml",
        )
        failed = kcluster(self.node, *trial, "--ignore-preflight-errors=all")
        self.assertEqual((failed.code, "unknown flag: --retired" in failed.err), (2, True), failed)
        self.assertEqual(self.site.kubectl("get", "--raw=/readyz"), "ok")
