"""What the plan says before its question, for Jobs, slow pods, control planes and local hooks."""

from fleet.cases import RESTORE, replace_control_planes
from fleet.simulation import APPLY, NEW, FleetTest

REBOOT = ("reboot", "--yes")
PODS = "/api/v1/namespaces/default/pods"


class Drains(FleetTest):
    def start_job_without_retries(self, node):
        job = {"metadata": {"name": "import"}, "spec": {"backoffLimit": 0}}
        self.fleet.api("/apis/batch/v1/namespaces/default/jobs", "POST", job)
        owners = [{"kind": "Job", "name": "import", "uid": "import", "controller": True}]
        pod = {"metadata": {"name": "import-1", "ownerReferences": owners}, "spec": {"nodeName": node}}
        self.fleet.api(PODS, "POST", pod)

    def start_slow_pod(self, node):
        self.fleet.start_pod("db-1", node, "db")
        self.fleet.api(f"{PODS}/db-1", "PATCH", {"spec": {"terminationGracePeriodSeconds": 3600}})

    def test_a_job_that_would_fail_for_good_is_refused_unless_the_drain_is_forced(self):
        self.start_job_without_retries("w1")
        refusal = "(?s)Job default/import.* fails for good.*wait --for=condition=complete job/import.*--force"
        self.assertRegex(self.refused(*REBOOT, "--dry-run"), refusal)
        self.assertRegex(self.refused(*REBOOT), refusal)
        self.assertRegex(self.refused("node", "remove", "w1", on="c1"), refusal)
        self.assertIn("it fails for good", self.fleet.run(*REBOOT, "--force").check().out)
        self.assertIsNone(self.fleet.api(f"{PODS}/import-1"))

    def test_a_grace_period_beyond_the_timeout_is_named_with_a_timeout_that_suffices(self):
        self.start_slow_pod("w1")
        self.assertRegex(
            self.fleet.run(*REBOOT, "--dry-run").check().out,
            "default/db on w1: its pod may take 60m0s to stop, but the drain fails after 10m0s.* --timeout=61m",
        )
        self.assertNotIn("may take", self.fleet.run(*REBOOT, "--dry-run", "--timeout=61m").check().out)

    def test_a_pod_that_an_earlier_run_has_left_terminating_is_named_too(self):
        self.fleet.start_pod("db-1", "w1", "db")
        leaving = {"deletionTimestamp": "2099-01-01T00:00:00Z", "deletionGracePeriodSeconds": 3600}
        self.fleet.api(f"{PODS}/db-1", "PATCH", {"metadata": leaving})
        self.assertIn("may take 60m0s to stop", self.fleet.run(*REBOOT, "--dry-run").check().out)

    def test_on_a_node_the_remedy_has_that_commands_own_flag(self):
        self.fleet.run("upgrade", "apply", NEW, "--yes", on="c1").check()
        self.start_slow_pod("c2")
        for words, node, flag in (
            (("upgrade", "node", "--drain"), "c2", "--drain-timeout"),
            (("node", "remove", "c2"), "c1", "--timeout"),
        ):
            self.assertRegex(self.fleet.run(*words, "--dry-run", on=node).said(), f"after 5m0s.* {flag}=61m")


class ControlPlanes(FleetTest):
    def test_the_plan_says_what_etcd_tolerates_after_each_removal(self):
        self.fleet.add("c4", "control-plane")
        for name in ("c2", "c3"):
            self.fleet.drop(name)
        self.assertRegex(
            self.fleet.run(*APPLY, "--prune", "--dry-run").check().out,
            "c2 .*control plane.* 3 members and tolerates 1 failure.*\n.*c3 .* 2 members and tolerates no failure",
        )


class Restores(FleetTest):
    def plan_of_restore(self):
        replace_control_planes(self.fleet)
        return self.fleet.run(*RESTORE, "--dry-run").check().out

    def test_a_new_machine_with_calico_has_no_policies_at_first(self):
        self.fleet.api("/apis/crd.projectcalico.org/v1/ippools", "POST", {"metadata": {"name": "default"}})
        self.assertIn("no NetworkPolicy holds until calico-node is ready", self.plan_of_restore())

    def test_without_calico_that_is_not_mentioned(self):
        self.assertNotIn("calico", self.plan_of_restore())


class LocalHooks(FleetTest):
    def test_a_misspelt_program_is_refused_by_the_dry_run_and_before_the_first_drain(self):
        self.fleet.write("laptop", "/root/balancer", "", 0o755)
        self.fleet.file["hooks"] = [{"name": "back", "when": "afterReady", "local": True, "run": "./balancr enable"}]
        for words in (REBOOT, (*REBOOT, "--dry-run")):
            self.assertRegex(self.refused(*words), "(?s)hook back: it runs /root/balancr, .*--skip-hooks back")
        self.fleet.run(*REBOOT, "--dry-run", "--skip-hooks=back").check()
        self.fleet.file["hooks"][0]["run"] = "./balancer enable"
        self.fleet.run(*REBOOT, "--dry-run").check()
