"""What kcluster sets up for a while is named by status and doctor until the next run has removed it."""

from fleet.cases import RESTORE, back_up_and_write
from fleet.simulation import APPLY, FleetTest

ADMISSION = "/apis/admissionregistration.k8s.io/v1"
SPOOL = "/var/cache/kcluster/agent-0123abcd-4711"


class Leftovers(FleetTest):
    def reports(self, on):
        return [self.fleet.run(command, on=on).out for command in ("status", "doctor")]

    def suspend_webhook(self):
        webhook = {"name": "policy.example.com", "matchConditions": [{"name": "kcluster.dev/restore"}]}
        configuration = {"metadata": {"name": "policy"}, "webhooks": [webhook]}
        self.fleet.api(f"{ADMISSION}/validatingwebhookconfigurations", "POST", configuration)

    def test_a_dead_agents_files_are_named_and_then_removed(self):
        self.fleet.write("c2", f"{SPOOL}/backup", "keys")
        for report in (*self.reports("c2"), *self.reports("laptop")):
            self.assertIn(SPOOL, report)
        for words, on in ((APPLY, "laptop"), (("certs", "renew", "all"), "c2"), (("reset", "--force"), "c2")):
            with self.subTest(words), self.fleet.scenario():
                self.assertIn(f"would remove {SPOOL}", self.fleet.run(*words, "--dry-run", on=on).check().said())
                self.assertEqual(self.fleet.read("c2", f"{SPOOL}/backup"), "keys")
                self.assertIn(f"removed {SPOOL}", self.fleet.run(*words, on=on).check().said())
                self.assertIsNone(self.fleet.read("c2", f"{SPOOL}/backup"))

    def test_suspended_webhooks_degrade_the_cluster_until_apply_resumes_them(self):
        self.suspend_webhook()
        for report in (*self.reports("c1"), self.reports("laptop")[0]):
            self.assertIn("suspended the webhooks of policy", " ".join(report.split()))
        self.assertIn("cluster health: degraded", self.reports("c1")[0])
        self.fleet.run(*APPLY).check()
        for report in self.reports("c1"):
            self.assertNotIn("suspended", report)

    def test_any_other_run_with_a_file_resumes_them_too_and_its_plan_says_so(self):
        self.suspend_webhook()
        for words in (("certs", "renew", "all"), ("reboot", "--yes", "--if-needed"), ("encryption", "enable")):
            with self.subTest(words), self.fleet.scenario():
                self.assertIn("resume the webhooks of policy", self.fleet.run(*words, "--dry-run").check().out)
                self.assertIn("suspended", self.reports("c1")[0])
                self.fleet.run(*words).check()
                self.assertNotIn("suspended", self.reports("c1")[0])

    def test_webhooks_are_resumed_only_after_a_wait_for_a_ready_node_to_lose_its_taint(self):
        self.suspend_webhook()
        self.fleet.report("w1", {"spec": {"taints": [{"key": "node.kubernetes.io/not-ready", "effect": "NoExecute"}]}})
        self.assertRegex(self.fleet.run(*APPLY).check().said(), "timed out .* w1 is ready and still has the taint")

    def test_only_a_real_restore_starts_the_workloads_that_a_rehearsal_held(self):
        bindings = f"{ADMISSION}/validatingadmissionpolicybindings"
        self.fleet.api(bindings, "POST", {"metadata": {"name": "kcluster-rehearsal"}})
        for report in self.reports("c1"):
            self.assertIn("no workload starts", report)
        self.assertEqual(self.fleet.run(*APPLY).check().actions(), [])
        back_up_and_write(self.fleet)
        self.assertIn("start the workloads", self.fleet.run(*RESTORE, "--dry-run").check().out)
        self.assertEqual(self.fleet.run(*RESTORE).exit, 0)
        self.assertIsNone(self.fleet.api(f"{bindings}/kcluster-rehearsal"))
