"""etcd's changes are saved every minute, and every command that reads a backup can go to any of them."""

import json
import time
import unittest
from datetime import datetime, timezone

import real_servers
from kclab import web
from kclab.settings import CONTROL, KUBERNETES
from kclab.shell import wait
from live.changes import kcluster, result, sh
from live.clusters import own_lab
from live.lived_in import item, settings
from live.protected_site import FROM_FILE, PREFIX, RESTORE, ProtectedSite

SAVE = "systemctl start kcluster-etcd-changes.service"
ETCD = "/etc/kubernetes/pki/etcd"
GATEWAY = f"curl -sf --cacert {ETCD}/ca.crt --cert {ETCD}/server.crt --key {ETCD}/server.key https://127.0.0.1:2379/v3"


def now():
    return datetime.now(timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")


@real_servers.required
class AnyMinute(unittest.TestCase):
    """The tests build on each other. The cluster begins without backups."""

    @classmethod
    def setUpClass(cls):
        cls.site = site = ProtectedSite(own_lab(cls, "liveanyminute"), (CONTROL,), KUBERNETES)
        site.machines[CONTROL]["taints"] = []
        site.document["backup"] = {"enabled": False}
        site.apply("--skip-check")

    @property
    def node(self):
        return self.site.first.control

    def fill(self, space, **data):
        web.apply(self.site.first, item("Namespace", space))
        for each in (settings("prices", **data), item("Secret", "login", stringData=data)):
            web.apply(self.site.first, each | {"metadata": each["metadata"] | {"namespace": space}})

    def price(self, space):
        return self.site.kubectl("-n", space, "get", "configmap/prices", "-o", "jsonpath={.data.tea}")

    def undelete(self, *words):
        return self.site.run("etcd", "undelete", *FROM_FILE, "--yes", *words)

    def compact(self, before=":"):
        """Up to the present. `before` runs between that revision and the compaction."""
        revision = json.loads(sh(self.node, f"{GATEWAY}/maintenance/status -d {{}}"))["header"]["revision"]
        self.site.kubectl("annotate", "namespace/default", f"revision={revision}", "--overwrite")
        sh(self.node, f"""{before}; {GATEWAY}/kv/compaction -d '{{"revision": {revision}}}'""")

    def backups(self):
        return self.site.drive("etcd", "backups", "--file", FROM_FILE[1])["backups"]

    def test_1_a_cluster_that_never_had_a_backup_undeletes_from_etcds_own_history(self):
        self.fill("shop", tea="3")
        self.site.kubectl("delete", "namespace/shop")
        kcluster(self.node, "etcd", "backup", "/root/after.tar").check()
        done = kcluster(self.node, "etcd", "undelete", "-n", "shop", "--yes").check()
        self.assertRegex(done.out, "(?s)from etcd's history.*deletion of namespaces/shop.*only a few minutes")
        self.assertEqual(self.price("shop"), "3")
        self.assertIn("nothing is missing", self.undelete("namespace", "shop").check().out)

        self.site.kubectl("delete", "namespace/shop")
        self.compact()
        failed = kcluster(self.node, "etcd", "undelete", "-n", "shop", "--yes")
        self.assertEqual((failed.code, "no such deletion" in failed.err), (3, True), failed)
        kcluster(self.node, "etcd", "undelete", "/root/after.tar", "-n", "shop", "--yes").check()
        self.assertEqual(self.price("shop"), "3")

    def test_2_one_key_adds_the_changes_to_running_timers(self):
        self.site.protect(self.enterClassContext)
        self.site.apply("--skip-check")
        del self.site.document["backup"]["changes"]
        self.assertEqual(self.site.apply("--dry-run"), [])
        self.site.document["backup"]["changes"] = True
        self.assertIn("changes are saved every minute", "".join(self.site.apply("--skip-check")))
        del self.site.document["backup"]["changes"]
        self.assertEqual(self.site.apply("--dry-run"), [])
        self.assertRegex(kcluster(self.node, "status", "--exit-code").check().out, "changes are saved up to 20")

    def test_3_a_namespace_from_after_the_backup_comes_back_without_a_backups_name(self):
        count, logs = len(self.backups()), sh(self.node, "ls /var/log/kcluster")
        self.fill("young", tea="1")
        time.sleep(12)  # the longest time between two renewals of the control plane's leases
        earlier = now()
        time.sleep(2)
        self.fill("young", tea="2")
        self.site.kubectl("delete", "namespace/young")
        self.compact(before=f"{SAVE}; {SAVE}")
        self.assertEqual((len(self.backups()), sh(self.node, "ls /var/log/kcluster")), (count, logs))
        self.assertRegex(self.undelete("-n", "young").check().out, "(?s)from s3://.*deletion of namespaces/young")
        self.assertEqual(self.price("young"), "2")
        changed = self.site.run("etcd", "objects", *FROM_FILE, "-n", "young", "--changed", "--at", earlier).check()
        self.assertRegex(changed.out, r"young +ConfigMap +prices +20\S+ +changed")
        self.undelete("-n", "young", "cm/prices", "--replace", "--at", earlier).check()
        self.assertEqual(self.price("young"), "1")

    def test_4_a_living_cluster_is_restored_to_its_backup_unless_a_time_is_named(self):
        self.assertIn("add --at latest", self.site.run(*RESTORE, "--dry-run").check().out)
        refused = self.site.run(*RESTORE, "--at", "3d")
        self.assertEqual((refused.code, "no backup and its changes reach" in refused.err), (3, True), refused)
        self.fill("young", tea="4")
        sh(self.node, f"{SAVE}; {SAVE}")
        self.site.run(*RESTORE, "--at", "latest", "--skip-check").check()
        self.assertEqual(self.price("young"), "4")

    def test_5_a_restore_is_followed_by_a_backup_which_goes_when_it_is_undone(self):
        sh(self.node, SAVE)
        self.assertEqual(len({each["history"] for each in self.backups()}), 2)
        self.site.run(*RESTORE, "--undo", "--discard-writes", "--skip-check").check()
        sh(self.node, SAVE)
        self.assertEqual(len({each["history"] for each in self.backups()}), 1)

    def test_6_a_damaged_file_ends_the_usable_time_and_a_missing_one_leads_to_a_backup(self):
        sh(self.node, f"{SAVE}; sleep 1; {SAVE}; sleep 1; {SAVE}")
        verify = ("etcd", "verify", "--file", FROM_FILE[1])
        self.assertIn("its changes are intact", self.site.run(*verify).check().out)
        before = self.backups()
        place = f"store:{real_servers.BUCKET}/{PREFIX}/kcluster-changes"
        names = self.site.store.rclone("lsf", place).check().out.split()
        own = [name for name in names if name.startswith(before[-1]["file"].rpartition("/")[2])]
        victim = max(own, key=lambda name: (int(name.split("_")[3]) >= int(name.split("_")[2]), name.split("_")[4]))
        self.site.kubectl("annotate", "namespace/default", "later=1")
        sh(self.node, SAVE)
        self.site.store.rclone("copyto", "/etc/hostname", f"{place}/{victim}").check()
        failed = self.site.run(*verify)
        self.assertEqual((failed.code, victim in failed.err), (1, True), failed)
        self.assertIn(victim, self.site.run(*RESTORE, "--at", "latest", "--dry-run").check().err)
        self.site.store.rclone("deletefile", f"{place}/{victim}").check()
        self.assertIn("is missing", self.site.run("etcd", "backups", "--file", FROM_FILE[1]).check().out)
        sh(self.node, SAVE)
        self.assertEqual(len(self.backups()), len(before) + 1)
        self.site.run(*verify).check()

    def test_7_a_lost_cluster_loses_at_most_a_minute(self):
        began = time.time()
        while (lost := time.time()) < began + 80:  # only the timer saves
            web.apply(self.site.first, settings("count", seconds=str(lost)))
            time.sleep(1)
        self.site.destroy(CONTROL)
        self.site.reinstall(CONTROL)
        self.site.run(*RESTORE, "--skip-check").check()
        count = self.site.kubectl("get", "configmap/count", "-o", "jsonpath={.data.seconds}")
        self.assertLess(lost - float(count), 70)
        wait("the changes of the new history", 90, lambda: result(self.node, "status")["changesSavedUntil"], 2)

    def test_8_the_key_removes_the_timer(self):
        self.site.document["backup"]["changes"] = False
        self.assertIn("changes are no longer saved", "".join(self.site.apply("--skip-check")))
        self.assertNotIn("etcd-changes", sh(self.node, "ls /etc/systemd/system"))
        self.assertIsNone(result(self.node, "status")["changesSavedUntil"])
