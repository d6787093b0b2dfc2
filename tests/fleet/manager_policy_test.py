"""A new CPU manager policy drains its node, and every plan that drains names the emptyDir data that goes."""

from fleet.laws import leftovers
from fleet.simulation import APPLY, FleetTest, small_fleet

STATIC = ("--set=kubelet.cpuManagerPolicy=static", "--set=kubelet.reservedSystemCPUs=0")
CONFIG = "/var/lib/kubelet/config.yaml"
PODS = "/api/v1/namespaces/default/pods"
LOSS = "it loses the data in its emptyDir volumes: scratch"


class Drained(FleetTest):
    start = staticmethod(small_fleet)

    def pods_on(self, node):
        return [pod["metadata"]["uid"] for pod in self.fleet.api(PODS)["items"] if pod["spec"]["nodeName"] == node]

    def start_pod_with_data(self, name, node, owner="cache", is_ready=True):
        self.fleet.start_pod(name, node, owner)
        pod = self.fleet.api(f"{PODS}/{name}")
        pod["spec"]["volumes"] = [{"name": "scratch", "emptyDir": {}}]
        pod["status"]["conditions"][0]["status"] = str(is_ready)
        self.fleet.api(f"{PODS}/{name}", "PUT", pod)

    def assert_drained_by(self, node, *words, **where):
        self.fleet.start_pod(f"shop-{len(self.fleet.pods('shop'))}", node, "shop")
        before = self.pods_on(node)
        run = self.fleet.run(*words, **where).check()
        self.assertFalse(set(before) & set(self.pods_on(node)), run.said())
        self.assertEqual(leftovers(self.fleet), [])
        return run


class ByHand(Drained):
    def store_policy(self):
        self.fleet.run("reconfigure", "apply", "--yes", *STATIC, on="c1").check()

    def test_each_node_is_drained_for_the_policy_and_for_its_rollback(self):
        self.assertIn("drains    the node", self.fleet.run("reconfigure", "plan", *STATIC, on="c1").check().out)
        self.assert_drained_by("c1", "reconfigure", "apply", "--yes", *STATIC, on="c1")
        self.assert_drained_by("w1", "reconfigure", "node", on="w1")
        self.assertIn("cpuManagerPolicy: static", self.fleet.read("w1", CONFIG))
        self.assert_drained_by("w1", "reconfigure", "rollback", "--yes", on="w1")
        self.assertNotIn("cpuManagerPolicy", self.fleet.read("w1", CONFIG))

    def test_other_settings_evict_nothing(self):
        self.fleet.run("reconfigure", "apply", "--yes", "--set=kubelet.maxPods=120", on="c1").check()
        before = self.pods_on("w1")
        self.fleet.run("reconfigure", "node", on="w1").check()
        self.assertEqual(self.pods_on("w1"), before)

    def test_a_pod_without_a_controller_stops_it_until_it_is_forced(self):
        self.store_policy()
        self.fleet.start_pod("alone", "w1", owner=None)
        self.assertIn("--force", self.refused("reconfigure", "node", on="w1"))
        self.assert_drained_by("w1", "reconfigure", "node", "--force", on="w1")

    def test_a_drain_that_fails_leaves_the_node_as_it_was(self):
        for number in (1, 2):
            self.fleet.start_pod(f"shop-{number}", "c1", "shop", start=10**6)
        restarts = self.fleet.changes()["c1"].count("kubelet")
        run = self.fleet.run("reconfigure", "apply", "--yes", *STATIC, on="c1")
        self.assertIn("last ready replica", run.error)
        self.assertEqual((self.fleet.changes()["c1"].count("kubelet"), leftovers(self.fleet)), (restarts, []))

    def test_a_cordon_of_the_user_stays(self):
        self.store_policy()
        node = self.fleet.nodes()["w1"]
        node["spec"]["unschedulable"] = True
        self.fleet.api("/api/v1/nodes/w1", "PUT", node)
        self.fleet.run("reconfigure", "node", on="w1").check()
        self.assertEqual((self.pods_on("w1"), leftovers(self.fleet)), ([], ["w1 is cordoned"]))

    def test_the_dry_run_names_the_data(self):
        self.store_policy()
        self.start_pod_with_data("cache-1", "w1")
        self.assertIn(LOSS, self.fleet.run("reconfigure", "node", "--dry-run", on="w1").check().said())


class FromAFile(Drained):
    def test_a_policy_that_leaves_the_file_drains_too(self):
        settings = {"cpuManagerPolicy": "static", "reservedSystemCPUs": "0"}
        self.fleet.file["kubelet"] = [{"machines": "w1", "settings": settings}]
        self.assert_drained_by("w1", *APPLY)
        del self.fleet.file["kubelet"]
        self.assert_drained_by("w1", *APPLY)


class EmptyDirs(Drained):
    def plan(self):
        return self.fleet.run("reboot", "--dry-run", "--force").check().out

    def test_those_of_a_pod_that_is_not_ready_are_named(self):
        self.start_pod_with_data("cache-1", "w1", is_ready=False)
        self.assertIn(f"default/cache on w1: {LOSS}", self.plan())

    def test_those_of_a_pod_without_a_controller_are_named(self):
        self.start_pod_with_data("alone", "w1", owner=None)
        self.assertIn(f"default/alone on w1: {LOSS}", self.plan())

    def test_a_long_list_leaves_none_out(self):
        for number in range(30):
            self.start_pod_with_data(f"cache-{number}", "w1", f"cache{number}")
        self.assertEqual(self.plan().count(LOSS), 30)
