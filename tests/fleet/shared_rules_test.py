"""Rules that several commands share, each in a situation where two of them once differed."""

import json
import re

from extent import slow
from fleet.cases import CASES, RESTORE, back_up_and_write
from fleet.simulation import APPLY, NEW, Fleet, FleetTest, kill_driver
from kclab.settings import REPOSITORY

STATE = "/var/lib/kcluster"
UPGRADE = ("upgrade", "apply", NEW, "--yes")


class Cordons(FleetTest):
    def is_cordoned(self, name):
        return self.fleet.nodes()[name]["spec"].get("unschedulable", False)

    @slow
    def test_a_users_cordon_after_a_failed_drain_outlasts_the_upgrade(self):
        self.fleet.run(*UPGRADE, on="c1").check()
        for number in (1, 2):
            self.fleet.start_pod(f"shop-{number}", "c2", "shop", start=10**6)
        self.assertIn("last ready replica", self.fleet.run("upgrade", "node", "--drain", on="c2").error)
        node = self.fleet.nodes()["c2"]
        node["spec"]["unschedulable"] = True
        self.fleet.api("/api/v1/nodes/c2", "PUT", node)
        self.fleet.cluster["kubernetesVersion"] = NEW
        self.assertEqual(self.fleet.run(*APPLY, "--workload-timeout=0").exit, 0)
        self.assertEqual([name for name in self.fleet.names if self.is_cordoned(name)], ["c2"])

    @slow
    def test_an_upgrade_does_not_evict_a_pod_that_has_come_back_to_the_drained_node(self):
        self.fleet.cluster["kubernetesVersion"] = NEW
        owners = [{"kind": "Job", "name": "operator", "uid": "operator", "controller": True}]
        pod = {"metadata": {"name": "operator", "ownerReferences": owners}, "spec": {"nodeName": "w2"}}
        returns = {"do": "api", "method": "POST", "path": "/api/v1/namespaces/default/pods", "body": pod}
        fault = {"call": ["w2", "step install kubelet", 1], "requests": [returns]}
        self.assertTrue(self.fleet.run(*APPLY, fault=fault).struck)
        self.assertEqual(self.fleet.api("/api/v1/namespaces/default/pods/operator")["spec"]["nodeName"], "w2")


class AnotherCertificatesDirectory(FleetTest):
    @staticmethod
    def start():
        fleet = Fleet(1, 0)
        fleet.cluster["certificatesDir"] = "/srv/pki"
        fleet.run(*APPLY).check()
        return fleet

    def test_every_report_sees_a_certificate_expire_there(self):
        self.fleet.wait(363 * 86400)
        for words, on in (
            (("status", "--output=json"), "c1"),
            (("status", "--output=prometheus"), "c1"),
            (("doctor", "--output=json"), "c1"),
            (("certs", "check-expiration"), "laptop"),
        ):
            with self.subTest(words):
                self.assertIn("/srv/pki/", self.fleet.run(*words, on=on).out)


class Backups(FleetTest):
    def test_a_dry_run_refuses_the_bucket_that_the_run_refuses(self):
        words = ("etcd", "backup", "s3://backups/site", "--no-encrypt")
        self.assertEqual(self.refused(*words, "--dry-run"), self.refused(*words))


class UnfinishedChanges(FleetTest):
    def interrupt(self, case, step):
        self.assertTrue(self.fleet.run(*CASES[case].words, fault=kill_driver(["c1", f"step {step}", 1])).struck)

    def test_no_upgrade_begins_during_a_ca_rotation(self):
        self.interrupt("rotate", "begin the rotation")
        self.assertIn("a CA rotation is under way", self.refused(*UPGRADE, on="c1"))

    def test_no_upgrade_begins_during_a_change_of_the_encryption(self):
        self.interrupt("encrypt", "enable the encryption")
        self.fleet.cluster["kubernetesVersion"] = NEW
        self.assertIn("kcluster encryption enable", self.refused(*UPGRADE, on="c1"))

    def test_no_certificate_is_renewed_during_an_upgrade_but_the_timer_does_not_fail_in_vain(self):
        self.fleet.run("upgrade", "apply", "phase", "control-plane", NEW, "--yes", on="c1").check()
        self.assertIn("an upgrade of this node is unfinished", self.refused("certs", "renew", "all", on="c1"))
        self.fleet.run("certs", "renew", "all", "--within-days=30", on="c1").check()

    def test_a_restore_in_an_unknown_state_is_not_continued(self):
        back_up_and_write(self.fleet)
        self.assertEqual(self.fleet.run(*RESTORE).exit, 0)
        path = f"{STATE}/etcd-restore/restore.json"
        self.fleet.write("c1", path, json.dumps(json.loads(self.fleet.read("c1", path)) | {"state": "paused"}))
        refusal = self.refused("etcd", "restore", "--undo", "--force", on="c1")
        self.assertIn('unknown state "paused"', refusal)


class StateFiles(FleetTest):
    def test_the_table_lists_whatever_the_commands_keep_on_a_node(self):
        table = "".join(path.read_text() for path in REPOSITORY.glob("src/kubernetes/state_files.*"))
        for name in ("upgrade", "reconfigure", "renew", "rotate", "encrypt", "restore"):
            CASES[name].prepare(self.fleet)
            self.assertEqual(self.fleet.run(*CASES[name].words).exit, 0, name)
        written = (re.match(f"{STATE}/([^/.][^/]*)", path) for done in self.fleet.changes().values() for path in done)
        names = {each[1] for each in written if each}
        self.assertIn("history", names)
        self.assertEqual({name for name in names if f'"{name}"' not in table}, set())
