"""The commands with which people try kcluster on their cluster, and the guide's list of what it leaves."""

import json
import re

import schemas
from fleet.laws import changing_calls
from fleet.restart_test import DROP_IN, REMOVED_GATE, Restarts
from fleet.simulation import APPLY, NEW, FleetTest
from fleet.upgrade_path_test import KUBELET_CONFIG, append
from kclab.settings import REPOSITORY

STATUS, ETCD, AUDIT, DIFF = ("status", "--exit-code"), ("etcd", "status"), ("audit",), ("config", "diff")
PLAN = ("upgrade", "plan", NEW)


class Trial(Restarts):
    def objects(self):
        return self.fleet.api("/api/v1/configmaps")["items"], self.fleet.api("/api/v1/secrets")["items"]

    def test_none_changes_anything_and_each_prints_what_its_schema_says(self):
        before = self.fleet.changes(), self.objects()
        for words in (STATUS, ETCD, AUDIT, DIFF, PLAN):
            with self.subTest(words):
                self.assertTrue(self.fleet.run(*words).check().out)
                run = self.fleet.run(*words, "--output=json").check()
                self.assertEqual([call for call in changing_calls(run) if not call[1].startswith("run kcluster")], [])
                schemas.hold([*words, "--output=json", "--file"], run.out)
                for machine in json.loads(run.out).get("machines", []):
                    schemas.hold([*words, "--output=json"], json.dumps(machine["result"]))
        self.assertEqual((self.fleet.changes(), self.objects()), before)

    def test_with_a_machine_off_each_shows_the_rest_and_names_it(self):
        for name in ("c1", "w2"):
            with self.fleet.scenario():
                self.fleet.power(name, "off")
                self.fleet.wait(120)
                for words in (STATUS, AUDIT, DIFF, PLAN, *([ETCD] if name == "c1" else [])):
                    with self.subTest((name, words)):
                        run = self.fleet.run(*words)
                        expected = 5 if words == STATUS else 2 if (words, name) == (PLAN, "c1") else 1
                        self.assertEqual(run.exit, expected, run.error)
                        self.assertIn("c2", run.out)
                        self.assertIn(name, run.error)

    def test_status_tells_down_from_not_reached(self):
        with self.fleet.scenario():
            self.fleet.spec("w1")["ssh"] = {"host": "10.9.9.9"}
            run = self.fleet.run(*STATUS)
            self.assertEqual((run.exit, "w1: " in run.error), (4, True))
        for name in ("c1", "c2"):
            self.fleet.power(name, "off")
        self.assertEqual(self.fleet.run(*STATUS).exit, 6)
        self.fleet.power("c3", "off")
        self.assertEqual(self.fleet.run(*STATUS).exit, 4)

    def test_status_is_degraded_by_what_only_a_worker_knows(self):
        self.embed_expired_certificate("w1")
        run = self.fleet.run(*STATUS)
        self.assertEqual(run.exit, 5)
        self.assertRegex(run.error, "on w1 has expired")

    def test_config_diff_shows_a_difference_once_with_its_nodes(self):
        for name in ("c2", "w1"):
            append(self.fleet, name, KUBELET_CONFIG, "maxPods: 250\n")
        self.fleet.add("w3", "worker")
        run = self.fleet.run(*DIFF)
        self.assertEqual((run.exit, run.out.count("+maxPods: 250")), (1, 1))
        self.assertRegex(run.out, f"(?s)on c2, w1:.*w1 +{KUBELET_CONFIG}\nw2 +nothing\nw3 +- .it is in no cluster")

    def test_audit_names_the_machines_of_each_finding_and_fails_on_request(self):
        text = self.fleet.read("w2", KUBELET_CONFIG)
        self.fleet.write("w2", KUBELET_CONFIG, text.replace("mode: Webhook", "mode: AlwaysAllow"))
        said = self.fleet.run(*AUDIT).check().out
        self.assertRegex(said, "(?s)on w2:\nFAIL 4.2.2.*kcluster apply.*KubeletConfiguration.*mode: Webhook")
        self.assertRegex(said, "\n +chmod 600 /")
        self.assertNotIn("\nwarning ", said)
        self.assertIn("\nwarning ", self.fleet.run(*AUDIT, "--failed").check().out)
        self.assertEqual(self.fleet.run(*AUDIT, "--fail-on=fail", "--failed").exit, 1)

    def test_upgrade_plan_takes_the_files_version_and_checks_the_workers(self):
        self.fleet.cluster["kubernetesVersion"] = NEW
        self.fleet.write("w2", DROP_IN, f"[Service]\nEnvironment=ARGS=--feature-gates={REMOVED_GATE}=true\n")
        run = self.fleet.run("upgrade", "plan")
        self.assertEqual((run.exit, NEW in run.out), (2, True))
        self.assertRegex(run.error, f"(?s)w2: .*{REMOVED_GATE} was removed")
        self.fleet.run("upgrade", "plan", "--ignore-preflight-errors=FeatureGates").check()

    def test_bad_input_is_refused_before_any_login(self):
        for words in (("upgrade", "plan", "soon"), (*DIFF, "--config=a.yaml"), (*ETCD, "--endpoints=https://c1:2379")):
            run = self.fleet.run(*words)
            self.assertEqual((run.exit, run.logins), (3, []), words)


class Leaving(FleetTest):
    guide = (REPOSITORY / "docs/guides/from-kubeadm.md").read_text().partition("## Leaving kcluster")[2]

    def test_the_guide_names_every_unit(self):
        units = {f"kcluster-{path.stem}" for path in (REPOSITORY / "templates/systemd").iterdir()}
        units = {unit.replace("kcluster-approve", "kcluster-certs-approve") for unit in units}
        self.assertEqual({unit for unit in units if unit not in self.guide}, set())

    def test_it_names_every_object_and_directory_that_these_commands_leave(self):
        self.fleet.file["kubelet"] = [{"role": "worker", "settings": {"maxPods": 50}}]
        self.fleet.cluster |= {"kubernetesVersion": NEW, "scheduler": {"extraArgs": [{"name": "v", "value": "2"}]}}
        for words in (APPLY, ("encryption", "enable"), ("certs", "rotate-ca", "all", "--yes"), ("reboot", "--yes")):
            self.fleet.run(*words).check()
        rbac = [f"/apis/rbac.authorization.k8s.io/v1/{kind}" for kind in ("roles", "rolebindings", "clusterroles")]
        lists = ("/api/v1/configmaps", "/api/v1/secrets", "/apis/coordination.k8s.io/v1/leases", *rbac)
        names = {each["metadata"]["name"] for path in lists for each in self.fleet.api(path)["items"]}
        for changes in self.fleet.changes().values():
            paths = {found[0] for each in changes if (found := re.match(r"/\S*?kcluster[^/ ]*", each))}
            names |= {re.sub(r"^/etc/systemd/system/(.*/)?|\.(service|timer)$", "", path) for path in paths}
        left = {name for name in names if "kcluster" in name}
        self.assertGreater(len(left), 5)
        self.assertEqual({name for name in left if name not in self.guide}, set())
