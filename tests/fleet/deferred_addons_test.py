"""When an upgrade rolls out kube-proxy and CoreDNS."""

import re

from extent import slow
from fleet.laws import broken_laws, leftovers
from fleet.simulation import APPLY, NEW, OLD, FleetTest, kill_driver, small_fleet
from fleet.upgrade_path_test import NEWEST, OLDEST, old_fleet

PROXY = "/apis/apps/v1/namespaces/kube-system/daemonsets/kube-proxy"
DNS = "/apis/apps/v1/namespaces/kube-system/deployments/coredns"
NOTE = "/api/v1/namespaces/kube-system/configmaps/kcluster-deferred-addons"
THIRD = "v1.31.4"


class Addons(FleetTest):
    def tag(self, path):
        return self.fleet.api(path)["spec"]["template"]["spec"]["containers"][0]["image"].rpartition(":")[2]

    def set_proxy(self, tag):
        daemons = self.fleet.api(PROXY)
        daemons["spec"]["template"]["spec"]["containers"][0]["image"] = f"registry.k8s.io/kube-proxy:{tag}"
        self.fleet.api(PROXY, "PUT", daemons)

    def status(self):
        return self.fleet.run("status", on="c1").out

    def rollouts(self):
        """The versions in the rows of the plan that restart them."""
        return re.findall(r"(v1\.[\d.]+) .*CoreDNS, kube-proxy", self.fleet.run(*APPLY, "--dry-run").check().out)


class LongPath(Addons):
    start = staticmethod(old_fleet)

    def fail_at_second_step(self):
        phase = "{apiVersion: kcluster.dev/v1alpha1, kind: Phase, name: probe, command: [upgrade apply], "
        self.fleet.write("c1", "/etc/kcluster/phases.d/a.yaml", phase + "after: addon, run: probe}")
        self.fleet.request(do="script", text="probe", exit=0, output="", times=1)
        self.fleet.fail_program("probe", times=1)
        self.fleet.cluster["kubernetesVersion"] = THIRD
        return self.fleet.run(*APPLY)

    def test_they_follow_with_the_kubelets(self):
        self.assertEqual(self.rollouts(), ["v1.32.13", "v1.35.12", NEWEST])

    def test_they_also_follow_before_kube_proxy_would_be_too_old(self):
        self.fleet.cluster["kubernetesVersion"] = THIRD
        self.set_proxy("v1.27.3")
        self.assertEqual(self.rollouts(), ["v1.30.14", THIRD])
        self.set_proxy("v1.26.3")
        self.assertEqual(self.rollouts(), [OLDEST, THIRD])
        self.fleet.cluster["kubernetesVersion"] = OLDEST
        self.assertEqual(self.rollouts(), [])

    @slow
    def test_a_run_that_stops_says_what_is_behind_and_the_next_one_catches_up(self):
        run = self.fail_at_second_step()
        self.assertIn("kube-proxy and CoreDNS are behind the control plane", run.error)
        self.assertEqual(self.tag(PROXY), OLDEST)
        self.assertIn(f"has left kube-proxy {OLDEST} and coredns v1.11.1", self.status())
        for version in (THIRD, "v1.30.14"):
            with self.subTest(version), self.fleet.scenario():
                self.fleet.cluster["kubernetesVersion"] = version
                self.assertEqual(broken_laws(self.fleet.run(*APPLY).check()), [])
                self.assertEqual((self.tag(PROXY), self.fleet.api(NOTE), leftovers(self.fleet)), (version, None, []))
                self.assertNotIn("has left", self.status())

    @slow
    def test_a_rollback_leaves_them_behind_again(self):
        self.fleet.cluster["kubernetesVersion"] = THIRD
        self.fleet.run(*APPLY).check()
        self.assertEqual((self.tag(PROXY), self.tag(DNS), self.fleet.api(NOTE)), (THIRD, "v1.11.3", None))
        self.assertNotIn("not rolled back", self.fleet.run("upgrade", "rollback", "--yes").check().said())
        self.assertIn(f"has left kube-proxy {OLDEST}", self.status())
        self.fleet.cluster["kubernetesVersion"] = "v1.30.14"
        actions = self.fleet.run(*APPLY).check().actions()
        self.assertEqual(actions, ["c3: upgrade kube-proxy and CoreDNS for v1.30.14"])
        self.assertEqual((self.tag(PROXY), self.fleet.api(NOTE)), ("v1.30.14", None))

    def test_a_version_that_the_user_has_chosen_since_is_not_behind(self):
        self.fail_at_second_step()
        self.set_proxy("v1.29.9")
        self.assertNotIn("left kube-proxy", self.status())


class OneControlPlane(Addons):
    start = staticmethod(small_fleet)

    def setUp(self):
        super().setUp()
        self.fleet.cluster["kubernetesVersion"] = NEW

    def test_coredns_stays_until_every_new_kube_proxy_works(self):
        dns = self.tag(DNS)
        for annotations in ({"seconds-to-start": "9999"}, {"server": "https://10.9.9.9:6443"}):
            with self.subTest(annotations), self.fleet.scenario():
                self.fleet.request(do="proxies", annotations=annotations)
                self.assertNotEqual(self.fleet.run(*APPLY).exit, 0)
                self.assertEqual((self.tag(PROXY), self.tag(DNS)), (NEW, dns))
                self.assertIn(f"has left coredns {dns}", self.status())

    @slow
    def test_a_run_that_is_killed_between_them_is_finished_and_rolled_back(self):
        dns = self.tag(DNS)
        with self.fleet.scenario():
            calls = self.fleet.run(*APPLY).check().calls
        _, call, _ = [call for call in calls if call[1].startswith("step") and "control plane" in call[1]]
        self.fleet.run(*APPLY, fault=kill_driver(call))
        self.assertIn(f"c1: upgrade kube-proxy and CoreDNS for {NEW}", self.fleet.run(*APPLY).check().actions())
        self.assertNotEqual(self.tag(DNS), dns)
        self.fleet.run("upgrade", "rollback", "--yes").check()
        self.assertEqual((self.tag(PROXY), self.tag(DNS), self.fleet.api(NOTE)), (OLD, dns, None))

    def test_the_plan_says_who_deletes_kube_proxys_pods_while_a_node_is_down(self):
        self.fleet.power("w2", "off")
        self.assertIn("deletes kube-proxy's old pods itself, as w2 is down", self.fleet.run(*APPLY, "--dry-run").out)
