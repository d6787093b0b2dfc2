"""With the file, a bucket and a key, one command brings a cluster back from any loss."""

import json
import re
import unittest

import real_servers
from kclab import web
from kclab.parts.chosen import CURRENT, PREVIOUS
from kclab.parts.images import WEB_TAG
from kclab.seed import bring_images, bring_programs
from kclab.settings import CONTROL
from kclab.shell import wait
from live.changes import kcluster, result, sh
from live.clusters import own_lab
from live.protected_site import FROM_FILE, PREFIX, RESTORE, ProtectedSite
from live.ssh_site import APPLY, FILE, VIRTUAL_IP
from live.strike import at_action, kill_at

WORKERS = ("cka-worker1", "cka-worker2")
TIMER = "systemctl start kcluster-etcd-backup || { journalctl -u kcluster-etcd-backup -n 30 >&2; false; }"
AUDITED = "apiServer:\n  extraArgs: [{name: audit-policy-file, value: /etc/site/audit.yaml}]"
AUDIT_POLICY = b"apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: None}]\n"


def webhook(resources, operations):
    """It fails closed, and the web servers behind its Service cannot answer it."""
    hook = {"name": "lost.example.com", "admissionReviewVersions": ["v1"], "sideEffects": "None", "timeoutSeconds": 2}
    hook["clientConfig"] = {"service": {"namespace": "default", "name": "web", "port": 80}}
    hook["rules"] = [{"operations": operations, "apiGroups": [""], "apiVersions": ["v1"], "resources": resources}]
    kind = {"apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingWebhookConfiguration"}
    return kind | {"metadata": {"name": "lost"}, "webhooks": [hook]}


class Recovering(unittest.TestCase):
    maxDiff = None

    @classmethod
    def begin(cls, lab, names):
        cls.site = ProtectedSite(own_lab(cls, lab), names)
        cls.site.protect(cls.enterClassContext)

    def back_up(self, label):
        """The data that the backup has."""
        self.site.kubectl("create", "secret", "generic", label, f"--from-literal=a={label}")
        data = self.site.data()
        self.site.drive("etcd", "backup", *FROM_FILE)
        self.site.kubectl("create", "configmap", f"after-{label}")
        return data

    def restore_killed_at(self, actions, *flags):
        self.site.write()
        for action in actions:
            kill_at(self.site.laptop, ["kcluster", *RESTORE, *flags, "--progress=json"], at_action(action))

    def assert_whole(self):
        """Exactly the machines of the file, each with its role, and nothing left to do."""
        self.site.await_health()
        status = result(self.site.first.control, "status")
        nodes = {node["name"]: (node["address"], "control-plane" in node["roles"]) for node in status["nodes"]}
        wanted = {name: (line["address"], line["role"] != "worker") for name, line in self.site.machines.items()}
        self.assertEqual(nodes, wanted)
        members = [each["name"] for each in status["etcd"]["members"]]
        self.assertCountEqual(members, [node.name for node in self.site.named("control-plane")])
        self.assertEqual(self.site.apply("--dry-run"), [])

    def assert_all_name(self, command):
        for words in (APPLY, ["status", *FROM_FILE], ["doctor", *FROM_FILE]):
            done = self.site.run(*words)
            self.assertIn(command, done.out + done.err, words[0])

    def assert_kept(self, acknowledged):
        data = self.site.data()
        self.assertEqual({name: data.get(name, (None, None))[1] for name in acknowledged}, acknowledged)


@real_servers.required
class RecoveryOfOne(Recovering):
    @classmethod
    def setUpClass(cls):
        cls.begin("liverecover1", (CONTROL, WORKERS[0]))
        cls.site.document["backup"]["drill"] = True
        cls.site.apply()
        cls.worker = cls.site.nodes[1]
        cls.pod = cls.site.run_workload(cls.worker)

    def test_1_the_timer_uploads_and_drills_with_a_key_that_cannot_read(self):
        control = self.site.nodes[0]
        sh(control, f"{TIMER}; {TIMER}")
        self.assertEqual(len(self.site.store.backups(PREFIX)), 1)
        self.assertEqual(len(self.site.drive("etcd", "backups", "--file", FILE)["backups"]), 1)
        metrics = sh(control, "kcluster status -o prometheus")
        self.assertEqual(re.findall(r"(?m)^kcluster_last_(\w+)_timestamp", metrics), ["backup", "drill", "upload"])
        places = "/etc /var/lib/kcluster /var/log /var/cache/kcluster /run/kcluster"
        holders = sh(control, f"grep -rlF '{real_servers.SECRET}' {places} || true")
        self.assertEqual(holders, "/var/lib/kcluster/backup-timer/credentials\n")
        self.assertEqual(
            sh(control, "cd /var/lib/kcluster/backup-timer; stat -c %a *; grep -c PUBLIC key"), "600\n" * 3 + "2\n"
        )
        self.assertEqual(self.site.apply("--dry-run"), [])
        self.assertTrue(self.site.drive("etcd", "backup", *FROM_FILE)["drilled"])

    def test_2_wrong_credentials_do_not_replace_those_that_work(self):
        self.addCleanup(self.site.laptop.push, real_servers.CREDENTIALS.encode(), "/root/.aws/credentials", "0600")
        sh(self.site.laptop, "sed -i s/not-a-real/wrong/ /root/.aws/credentials")
        self.assertIn("check the credentials", self.site.run(*APPLY, "--skip-check").err)
        sh(self.site.nodes[0], TIMER)

    def test_2b_the_plan_shows_what_changes_and_a_user_without_credentials_changes_no_timer(self):
        backup = self.site.document["backup"]
        self.addCleanup(self.site.document.update, backup=dict(backup))
        backup.update(keep=0, keepFor="48h", destination="s3://backups/other")
        del backup["publicKey"]
        step, last = self.site.apply("--dry-run")
        self.assertEqual(last, f"{CONTROL}: take a backup")
        self.assertRegex(step, "from s3://backups/site to s3://backups/other; keep from 7 to none; .*48h.*another key")
        sh(self.site.laptop, "mv /root/.aws /root/.aws-lost")
        self.addCleanup(sh, self.site.laptop, "mv /root/.aws-lost /root/.aws")
        self.assertIn("timers stay as they are", self.site.run(*APPLY, "--skip-check").check().err)
        sh(self.site.nodes[0], "systemctl cat kcluster-etcd-backup | grep s3://backups/site")
        backup["s3"] = {"caFile": "misspelled.crt"}
        self.assertEqual(self.site.run(*APPLY, "--skip-check").code, 3)

    def test_3_a_restore_says_what_is_lost_goes_on_after_a_kill_and_is_undone(self):
        backed_up = self.back_up("first")
        latest = self.site.data()
        asked = self.site.run("etcd", "restore", "-f", FILE)
        self.assertRegex(asked.out, r"(?s)everything written since .*configmaps/: \d+ now, \d+ in the backup.*\[y/N\]")
        self.assertEqual((asked.code, self.site.data()), (1, latest))
        self.assertEqual(self.site.drive(*RESTORE, "--dry-run")["plan"][0]["machine"], CONTROL)
        self.assertEqual(self.site.data(), latest)
        self.restore_killed_at(["build"])
        self.assert_all_name(f"to complete it: kcluster etcd restore --file {FILE} s3://")
        self.assertIn("check", self.site.drive(*RESTORE)["apply"])
        self.assertEqual(self.site.data(), backed_up)
        self.assertIn("--discard-writes", self.site.run(*RESTORE, "--undo").err)
        self.site.drive(*RESTORE, "--undo", "--discard-writes")
        self.assertEqual(self.site.data(), latest)
        self.assert_whole()

    def test_4_the_control_plane_comes_back_under_another_name_and_address(self):
        backed_up = self.back_up("second")
        self.site.destroy(CONTROL)
        del self.site.machines[CONTROL]
        self.site.reinstall("cka-control2", "192.168.1.30")
        self.assert_all_name(f"kcluster etcd restore --file {FILE}")
        self.assertNotIn("DirAvailable", json.dumps(self.site.drive(*RESTORE)))
        self.assertEqual(self.site.data(), backed_up)
        self.assertEqual(sh(self.worker, "pgrep -x web"), self.pod)
        self.assertIn(
            "saw", web.ask_from(self.site.first.control, web.addresses(self.site.first, f"web-{self.worker.name}")[0])
        )
        self.assert_whole()
        self.assertIn("had no data before", self.site.run(*RESTORE, "--undo", "--discard-writes").err)


@real_servers.required
class RecoveryAndTheStore(Recovering):
    @classmethod
    def setUpClass(cls):
        cls.begin("liverecoverstore", (CONTROL,))
        cls.site.apply()

    def lose_the_control_plane(self):
        """Returns the data of the backup that is left on the laptop."""
        data = self.site.data()
        sh(self.site.laptop, "rm -f /root/local.tar")
        self.site.drive("etcd", "backup", *FROM_FILE, "/root/local.tar")
        self.site.destroy(CONTROL)
        self.site.reinstall(CONTROL)
        return data

    def test_1_a_node_restores_itself_from_the_bucket(self):
        backed_up = self.back_up("first")
        control, timer = self.site.nodes[0], "/var/lib/kcluster/backup-timer"
        control.push(self.site.laptop.read("/root/backup.key"), "/root/backup.key", "0600")
        control.push(self.site.store.ca, "/root/store.crt")
        store = [f"--s3-endpoint={self.site.store.url}", "--s3-ca-file=/root/store.crt"]
        store += [f"--s3-credentials-file={timer}/credentials", "--key-file=/root/backup.key"]
        kcluster(control, "etcd", "restore", self.site.document["backup"]["destination"], *store, "--force").check()
        self.assertEqual(self.site.data(), backed_up)

    def test_2_a_local_backup_is_restored_without_the_stores_credentials(self):
        backed_up = self.lose_the_control_plane()
        sh(self.site.laptop, "mv /root/.aws /root/.aws-lost")
        self.assertIn("no backup timer is installed", self.site.run(*RESTORE, "/root/local.tar").check().err)
        self.assertEqual(self.site.data(), backed_up)
        sh(self.site.laptop, "mv /root/.aws-lost /root/.aws")
        self.site.apply("--skip-check")
        sh(self.site.first.control, TIMER)

    def test_3_a_local_backup_is_restored_while_the_store_is_down(self):
        backed_up = self.lose_the_control_plane()
        self.site.store.process.kill()
        sh(self.site.laptop, "rm /root/.kube/config")
        self.site.laptop.push(b"{apiVersion: v1, kind: ConfigMap, metadata: {name: late}}", "/root/late.yaml")
        self.site.document["addons"] = [{"name": "late", "manifests": "late.yaml"}]
        done = self.site.run(*RESTORE, "/root/local.tar")
        self.assertIn("the cluster is restored", done.out)
        self.assertIn(self.site.store.url.removeprefix("https://"), done.err)
        self.assertEqual((done.code, self.site.data()), (1, backed_up))
        self.assertIn("skipped after an earlier failure: install the add-on late", self.site.refused())


@real_servers.required
class RecoveryOntoASpare(Recovering):
    @classmethod
    def setUpClass(cls):
        cls.begin("liverecoverspare", (CONTROL, WORKERS[0]))
        cls.site.document["backup"]["schedule"] = "yearly"
        cls.site.document["endpoint"] = {"virtualIP": VIRTUAL_IP}
        cls.site.apply()
        cls.old = cls.site.nodes[0]

    def worker(self):
        return json.loads(self.site.kubectl("get", "node", WORKERS[0], "-o", "json"))

    def test_1_a_restore_is_refused_while_the_original_runs(self):
        kubectl = self.site.kubectl
        kubectl("label", "node", WORKERS[0], "disk=ssd")
        kubectl("annotate", "node", WORKERS[0], "example.com/rack=7")
        kubectl("taint", "node", WORKERS[0], "for=web:PreferNoSchedule")
        web.bring(self.site.nodes[1])
        kubectl("create", "deployment", "web", f"--image={WEB_TAG}")
        kubectl("patch", "deployment", "web", "-p", '{"spec":{"template":{"spec":{"nodeSelector":{"disk":"ssd"}}}}}')
        kubectl("rollout", "status", "deployment/web", "--timeout=2m")
        web.service(self.site.first)
        web.apply(self.site.first, webhook(["pods", "nodes"], ["CREATE", "UPDATE", "DELETE"]))
        type(self).backed_up = self.back_up("first")
        del self.site.machines[CONTROL]
        self.site.destroy(WORKERS[0])
        web.bring(self.site.reinstall(WORKERS[0]))
        spare = self.site.reinstall("cka-control2", "192.168.1.30")
        self.assertRegex(self.site.run(*RESTORE).err, f"still running, at .*https://{self.old.address}:6443")
        sh(spare, "test ! -e /etc/kubernetes/pki")

    def test_2_doctor_names_the_restore_on_blank_machines(self):
        self.old.kill()
        self.site.forget_neighbours()
        for words in (["doctor", *FROM_FILE], ["status", *FROM_FILE]):
            done = self.site.run(*words)
            self.assertEqual(done.code, 1)
            self.assertIn(f"kcluster etcd restore --file {FILE}", done.out + done.err)

    def test_3_the_workloads_run_again_although_their_webhook_was_lost(self):
        planned = self.site.run(*RESTORE, "--dry-run").check().out
        self.assertRegex(planned, r"(?s)skip the webhooks .* lost.*old node: label disk=ssd.*resume the.*take a backup")
        self.site.run(*RESTORE, "--skip-check").check()  # check would find that this webhook never answers
        self.assertEqual(self.site.data(), self.backed_up)
        self.site.kubectl("rollout", "status", "deployment/web", "--timeout=2m")
        self.assertEqual(self.worker()["metadata"]["annotations"]["example.com/rack"], "7")
        self.assertEqual(
            self.worker()["spec"]["taints"], [{"key": "for", "value": "web", "effect": "PreferNoSchedule"}]
        )
        self.assertIn("lost.example.com", self.site.first.kubectl("label", "node", WORKERS[0], "a=b").err)
        self.site.kubectl("delete", "validatingwebhookconfiguration", "lost")
        self.assert_whole()

    def test_4_the_old_machine_comes_back_and_stands_in_for_nothing(self):
        new = self.site.first.control
        self.assertEqual(len(self.site.store.backups(PREFIX)), 3)
        self.old.up()
        sh(self.old, "sed -i s/yearly/*:*:*/ /etc/systemd/system/kcluster-etcd-backup.service; systemctl daemon-reload")
        wait("its backup", 180, lambda: self.old.exec(["sh", "-c", TIMER]).ok, 5)
        self.assertIn("this node was replaced", sh(self.old, "journalctl -b -u kcluster-virtual-ip"))
        self.assertEqual(self.site.holders(), [new.name])
        self.assertRegex(self.site.run("doctor", *FROM_FILE).err, rf"{CONTROL}\s+at\s+{self.old.address}")
        self.assertIn("foreign-virtual-ip", kcluster(self.old, "doctor", "-o", "json").out)
        self.old.kill()
        sh(new, TIMER)
        self.assertRegex(kcluster(new, "status").out, "(?s)degraded.*another history")
        self.assertIn("another history", kcluster(new, "doctor").out)
        self.assertIn("several histories", self.site.run(*RESTORE, "--dry-run").err)
        for _ in range(2):
            self.site.drive("etcd", "backup", *FROM_FILE)
        sh(new, TIMER)
        self.site.await_health()


@real_servers.required
class RecoveryWithAnOldFile(Recovering):
    @classmethod
    def setUpClass(cls):
        cls.site = ProtectedSite(own_lab(cls, "liverecoverold"), (CONTROL,), PREVIOUS)
        cls.site.protect(cls.enterClassContext)
        cls.site.laptop.push(AUDIT_POLICY, "/root/audit.yaml")
        cls.site.document["files"] = [{"path": "/etc/site/audit.yaml", "source": "audit.yaml"}]
        cls.site.settings = AUDITED

    def backups(self):
        return [each["file"] for each in self.site.drive("etcd", "backups", "--file", FILE)["backups"]]

    def test_1_apply_takes_a_backup_at_first_and_after_an_upgrade_and_opens_it(self):
        self.assertRegex(self.site.run(*APPLY).check().err, "s3://.* was downloaded and verified with /root/backup.key")
        self.site.kubectl("taint", "nodes", "--all", "node-role.kubernetes.io/control-plane-")
        type(self).backed_up = self.back_up("first")
        self.site.version = CURRENT
        bring_images(self.site.nodes[0], CURRENT)
        bring_programs(self.site.nodes[0], CURRENT)
        self.assertEqual(self.site.apply("--skip-check")[-1], f"{CONTROL}: take a backup")
        self.assertEqual((len(self.backups()), self.site.apply("--dry-run")), (3, []))

    def test_2_the_plan_of_a_restore_shows_all_that_follows_it(self):
        self.addCleanup(setattr, self.site, "settings", AUDITED)
        self.addCleanup(self.site.document["backup"].pop, "keep")
        self.addCleanup(self.site.document.update, files=self.site.document.pop("files"))
        self.site.document["backup"]["keep"], self.site.settings = 1, ""
        planned = self.site.run(*RESTORE, self.backups()[1], "--dry-run").check().out
        for part in (
            f"the backup is of {PREVIOUS}, but the control plane runs {CURRENT}",
            "apiServer.extraArgs.audit-policy-file",
            "remove /etc/site/audit.yaml",
            f"upgrade the control plane to {CURRENT}",
            "keep from 7 to 1; the next backup deletes 3 backups",
        ):
            self.assertIn(part, planned)

    def test_3_a_restore_over_an_empty_cluster_is_refused_before_the_question(self):
        type(self).wanted = self.backups()[-1]
        self.site.destroy(CONTROL)
        self.site.reinstall(CONTROL)
        self.site.apply("--skip-check")
        refused = self.site.run(*RESTORE, self.wanted, "--dry-run")
        self.assertRegex(refused.err, f"(?s)run another cluster.*kcluster reset --file {FILE}")
        self.site.drive("reset", *FROM_FILE, "--yes")

    def test_4_a_file_that_a_flag_names_comes_back_from_the_archive(self):
        self.site.destroy(CONTROL)
        self.site.reinstall(CONTROL)
        del self.site.document["files"]
        sh(self.site.laptop, "rm /root/audit.yaml /root/.kube/config")
        done = self.site.drive(*RESTORE, self.wanted)
        self.assertEqual((done["settings"], done["apply"]["settings"]), ([], []))
        self.assertEqual(self.site.first.control.read("/etc/site/audit.yaml"), AUDIT_POLICY)
        self.assertLessEqual(self.backed_up.items(), self.site.data().items())
        self.assertNotIn("taints", self.site.first.objects("nodes")[0]["spec"])
        self.assert_whole()

    def test_5_a_rotation_ends_with_a_backup(self):
        before = self.backups()
        rotated = self.site.run("certs", "rotate-ca", "front-proxy", *FROM_FILE, "--yes", "--ignore-workloads")
        self.assertRegex(rotated.check().err, f"{CONTROL}: take a backup\n(.*\n)*{CONTROL}: done")
        self.assertEqual(len(set(self.backups()) - set(before)), 1)
