"""Several people share one Machines file."""

import json

from fleet.cases import replace_control_planes
from fleet.simulation import APPLY, FleetTest, small_fleet

BINDINGS = "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings"


class Access(FleetTest):
    def holders(self):
        subjects = (each["subjects"][0]["name"] for each in self.fleet.api(BINDINGS)["items"])
        return sorted(
            name.split(":")[1].partition("@")[0]
            for name in subjects
            if name.count(":") == 2 and name.startswith("kcluster:")
        )

    def add_carol(self):
        self.fleet.file["users"] = [{"name": "carol", "role": "view"}]
        self.assertIn("add the user carol: view in the cluster", self.fleet.run(*APPLY).check().out)
        self.assertIn("client-key-data", self.fleet.run("kubeconfig", "user", "carol").check().out)

    def test_a_second_apply_issues_nothing_and_a_user_ends_with_their_line(self):
        self.add_carol()
        self.fleet.run(*APPLY).check()
        self.assertEqual(self.holders(), ["ana", "carol"])
        self.assertIn('no user "dave"', self.refused("kubeconfig", "user", "dave"))
        del self.fleet.file["users"]
        self.assertIn("end the access of carol", self.fleet.run(*APPLY).check().out)
        self.assertEqual(self.holders(), ["ana"])

    def test_an_emptied_list_of_namespaces_does_not_mean_the_whole_cluster(self):
        for emptied in ([], None):
            self.fleet.file["users"] = [{"name": "carol", "role": "admin", "namespaces": emptied}]
            self.assertEqual(self.fleet.run(*APPLY).exit, 3)

    def test_a_restore_keeps_a_revocation(self):
        self.add_carol()
        self.fleet.run("etcd", "backup", "/root/backup.tar", "--no-encrypt").check()
        self.fleet.run("kubeconfig", "revoke", "carol").check()
        restored = self.fleet.run("etcd", "restore", "/root/backup.tar", "--yes", "--skip-check")
        self.assertEqual((restored.exit, self.holders()), (0, ["ana"]), restored.error)
        self.assertEqual([each for each in restored.incidents if "quorum" not in each], [])

    def test_blank_machines_cannot_know_who_was_revoked_so_they_trust_nobody(self):
        self.add_carol()
        replace_control_planes(self.fleet)
        done = self.fleet.run("etcd", "restore", "/root/backup.tar", "--yes", "--skip-check").check()
        self.assertIn("cannot know who has lost access", done.said())
        self.assertEqual(self.holders(), ["ana"])


class Review(FleetTest):
    start = staticmethod(small_fleet)

    def fingerprint(self):
        return json.loads(self.fleet.run(*APPLY, "--dry-run", "-o", "json").check().out)["fingerprint"]

    def test_a_colleagues_earlier_file_is_refused_but_not_ones_own_edit(self):
        self.fleet.spec("w1")["labels"] = {"rack": "1"}
        self.fleet.run(*APPLY).check()
        del self.fleet.spec("w1")["labels"]
        self.assertRegex(self.refused(*APPLY, user="ben"), "earlier version than the cluster's(?s:.*)--on-purpose")
        self.assertRegex(self.fleet.run(*APPLY, "--dry-run", user="ben").check().out, "^last applied: .* by ana@")
        with self.fleet.scenario():
            self.fleet.run(*APPLY, "--on-purpose", user="ben").check()
        self.fleet.run(*APPLY).check()

    def test_switching_a_protection_off_needs_more_than_yes(self):
        for keys, says in (({"backup": {"enabled": False}}, "backups"), ({"encryptSecrets": False}, "encryption")):
            with self.subTest(says), self.fleet.scenario():
                self.fleet.file |= keys
                self.assertRegex(self.refused(*APPLY), f"it switches off the .*{says}")
                self.fleet.run(*APPLY, "--on-purpose").check()

    def test_leaving_the_hardened_profile_is_said_in_plain_words(self):
        self.fleet.file["profile"] = "hardened"
        self.fleet.run(*APPLY).check()
        del self.fleet.file["profile"]
        self.assertIn("switches off the hardened profile, the audit log", self.refused(*APPLY))

    def test_the_file_of_another_cluster_is_refused(self):
        self.fleet.cluster["clusterName"] = "staging"
        self.assertIn("it is for the cluster staging", self.refused(*APPLY, "--dry-run"))

    def test_only_the_reviewed_plan_is_applied(self):
        self.fleet.file["files"] = [{"path": "/etc/motd", "content": "one"}]
        reviewed = self.fingerprint()
        self.assertEqual(self.fingerprint(), reviewed)
        with self.fleet.scenario():
            self.fleet.file["files"] = [{"path": "/etc/motd", "content": "two"}]
            self.assertIn("not the one that was reviewed", self.refused(*APPLY, "--plan", reviewed))
        self.fleet.run(*APPLY, "--plan", reviewed).check()
        self.assertIn("/etc/motd", self.fleet.run("history").check().out)
