"""The plan of `apply` shows all that the nodes' checks know."""

from extent import slow
from fleet.restart_test import DROP_IN, REMOVED_GATE, RENEWAL, Restarts
from fleet.simulation import APPLY, NEW, small_fleet
from fleet.upgrade_path_test import KUBELET_CONFIG, append, old_fleet

PATCH = "v1.35.9"
GATE_IN_UNIT = f"[Service]\nEnvironment=KUBELET_EXTRA_ARGS=--feature-gates={REMOVED_GATE}=true\n"


class PlanChecks(Restarts):
    def warnings(self, *flags):
        return self.fleet.run(*APPLY, *flags).check().events("warning")

    def use_removed_volume_type(self):
        volume = {"metadata": {"name": "orders"}, "spec": {"rbd": {"image": "a"}}, "status": {"phase": "Bound"}}
        self.fleet.api("/api/v1/persistentvolumes", "POST", volume)


class OneStep(PlanChecks):
    start = staticmethod(small_fleet)

    def setUp(self):
        super().setUp()
        self.fleet.cluster["kubernetesVersion"] = NEW

    def test_each_warning_comes_before_the_first_step_and_only_once(self):
        crd = {"metadata": {"name": "orders.shop"}, "spec": {"versions": [{"name": "v2", "storage": True}]}}
        crd["status"] = {"storedVersions": ["v1", "v2"]}
        self.fleet.api("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", "POST", crd)
        append(self.fleet, "w1", KUBELET_CONFIG, f"featureGates: {{{REMOVED_GATE}: true}}\n")
        planned = self.warnings("--dry-run")
        run = self.fleet.run(*APPLY).check()
        for word in ("orders.shop", REMOVED_GATE):
            self.assertEqual([sum(word in each for each in said) for said in (planned, run.events("warning"))], [1, 1])
            self.assertNotIn(word, run.out)
        self.assertNotIn("not on this node", " ".join(planned))  # the plan pulls them

    def test_pinned_tags_are_one_line(self):
        self.fleet.cluster |= {"kubernetesVersion": "v1.35.4", "dns": {"imageTag": "v1.12.1"}}
        self.fleet.cluster["etcd"] = {"local": {"imageTag": "3.6.0-0"}}
        self.fleet.run(*APPLY).check()
        self.fleet.cluster["kubernetesVersion"] = NEW
        (line,) = (each for each in self.warnings("--dry-run") if "stays at" in each)
        self.assertRegex(line, "etcd stays at 3.6.0-0 .* CoreDNS stays at v1.12.1 ")
        del self.fleet.cluster["dns"], self.fleet.cluster["etcd"]
        self.assertNotIn("stays at", " ".join(self.warnings("--dry-run")))

    def test_a_patch_release_checks_the_workers_too(self):
        self.fleet.cluster["kubernetesVersion"] = PATCH
        self.fleet.write("w2", DROP_IN, GATE_IN_UNIT)
        self.assertRegex(self.refused(*APPLY, "--dry-run"), f"(?s)w2: .*{REMOVED_GATE} was removed")

    def test_a_worker_that_catches_up_is_checked_before_its_drain(self):
        self.fleet.run(*APPLY, "--except=w2").check()
        self.fleet.write("w2", DROP_IN, GATE_IN_UNIT)
        self.assertIn(f"{REMOVED_GATE} was removed", self.refused(*APPLY, "--dry-run"))

    def test_a_node_with_an_expired_certificate_is_checked_from_its_files(self):
        for name in ("c1", "w2"):
            with self.subTest(name), self.fleet.scenario():
                self.embed_expired_certificate(name)
                run = self.fleet.run(*APPLY, "--dry-run").check()
                self.assertIn(RENEWAL, run.out)
                self.assertNotIn("certs recover", run.said())
                self.fleet.write(name, DROP_IN, GATE_IN_UNIT)
                self.assertIn(f"{REMOVED_GATE} was removed", self.refused(*APPLY, "--dry-run"))

    def test_a_worker_that_is_off_is_named_as_not_checked(self):
        self.fleet.power("w2", "off")
        said = self.fleet.run(*APPLY, "--dry-run").said()
        self.assertIn(f"w2: its kubelet, flags and static pods were not checked against {NEW}", said)


class FromTheOldestVersion(PlanChecks):
    start = staticmethod(old_fleet)

    @slow
    def test_the_cluster_is_checked_although_a_setting_or_a_renewal_comes_first(self):
        self.fleet.cluster["kubernetesVersion"] = "v1.30.3"
        self.fleet.run(*APPLY).check()
        self.fleet.cluster["kubernetesVersion"] = "v1.31.4"
        self.use_removed_volume_type()
        with self.fleet.scenario():
            self.fleet.cluster["scheduler"] = {"extraArgs": [{"name": "v", "value": "2"}]}
            self.assertIn("cannot mount rbd volumes", self.refused(*APPLY, "--dry-run"))
        self.embed_expired_certificate("c1")
        self.assertIn("cannot mount rbd volumes", self.refused(*APPLY, "--dry-run"))

    def test_a_worker_that_is_off_may_not_fall_four_minor_versions_behind(self):
        self.fleet.power("w2", "off")
        self.fleet.cluster["kubernetesVersion"] = "v1.33.4"
        self.assertRegex(self.refused(*APPLY, "--except=w2"), "(?s)w2: .*too old for v1.33.4.*no further than v1.32")
        self.fleet.cluster["kubernetesVersion"] = "v1.32.3"
        self.fleet.run(*APPLY, "--except=w2", "--dry-run").check()
