"""A new minor version of CRI-O. The simulator's removes the pods that it finds, and notes that as an incident."""

import random

from extent import ALL, slow
from fleet.cases import versions
from fleet.laws import broken_laws, changing_calls, leftovers
from fleet.laws_test import SEED, naming
from fleet.simulation import APPLY, NEW, OLD, FleetTest, kill_driver, lose_machine, small_fleet
from fleet.upgrade_path_test import runtimes, set_runtime

BEFORE, AFTER = "cri-o://1.35.1", "cri-o://1.36.1"
ROLLBACK = ("upgrade", "rollback", "--yes")
SCRIPT = "bash /var/lib/kcluster/upgrade/upgrade-runtime.sh cri-o 1.36"


class WithCrio(FleetTest):
    def setUp(self):
        super().setUp()
        set_runtime(self.fleet, BEFORE)
        self.fleet.cluster["kubernetesVersion"] = NEW

    def assert_cluster_runs(self, kubelet, crio):
        self.assertEqual((versions(self.fleet), runtimes(self.fleet), leftovers(self.fleet)), ({kubelet}, {crio}, []))

    def assert_one_orderly_restart(self, name, kubelet, crio):
        history = self.fleet.machines()[name]["history"]
        change = len(history) - history[::-1].index(f"install {crio}")
        begin = change - history[:change][::-1].index("stop network")
        stopped = history[begin : change - 1]
        if name.startswith("c"):
            others = ["stop kube-apiserver", "stop kube-controller-manager", "stop kube-scheduler"]
            self.assertEqual((sorted(stopped[:-1]), stopped[-1]), (others, "stop etcd"))
        else:
            self.assertEqual(stopped, [])
        self.assertEqual(history[change], f"kubelet {kubelet} on {crio}")
        return history[change + 1 :]


class ThreeControlPlanes(WithCrio):
    @slow
    def test_each_node_stops_in_order_and_starts_once_and_so_it_goes_back(self):
        run = self.fleet.run(*APPLY).check()
        self.assertEqual(broken_laws(run), [])
        self.assertRegex(run.out, "c2 .*CRI-O to 1.36 +CRI-O, kubelet, all pods including etcd and the")
        for name in self.fleet.names:
            self.assertEqual(self.assert_one_orderly_restart(name, NEW, AFTER), [])
            self.assertNotIn(f"kubelet {NEW} on {BEFORE}", self.fleet.machines()[name]["history"])
        self.assert_cluster_runs(NEW, AFTER)

        run = self.fleet.run(*ROLLBACK).check()
        self.assertRegex(run.out, "c2 .*CRI-O to 1.35 .restarts CRI-O, kubelet, all pods including etcd and the")
        for name in self.fleet.names:
            self.assert_one_orderly_restart(name, OLD, BEFORE)
        self.assert_cluster_runs(OLD, BEFORE)

    @slow
    def test_after_a_fault_at_a_step_of_a_node_a_second_run_finishes(self):
        for words, goal in ((APPLY, (NEW, AFTER)), (ROLLBACK, (OLD, BEFORE))):
            with self.fleet.scenario():
                calls = changing_calls(self.fleet.run(*words))
            calls = sorted(call for call in calls if call[0] in ("c2", "w1") and call[1].startswith("step"))
            faults = [*map(kill_driver, calls), *(lose_machine(call, call[0]) for call in calls)]
            for fault in faults if ALL else random.Random(SEED).sample(faults, 1):
                with naming(fault), self.fleet.scenario():
                    first = self.fleet.run(*words, fault=fault)
                    self.assertEqual((first.struck, broken_laws(first)), (True, []))
                    self.fleet.power(fault["call"][0], "on")
                    self.assertEqual(broken_laws(self.fleet.run(*words).check()), [])
                    self.assert_cluster_runs(*goal)
            self.fleet.run(*words).check()

    @slow
    def test_if_it_or_the_kubelet_does_not_start_the_node_gets_both_old_ones_back(self):
        for broken in ("cri-o", "kubelet"):
            with self.subTest(broken), self.fleet.scenario():
                if broken == "cri-o":
                    self.fleet.fail_program(f"c1: {SCRIPT}", times=1)
                else:
                    self.fleet.request(do="set", on="c1", broken_kubelet=NEW)
                run = self.fleet.run(*APPLY)
                self.assertIn(f"the kubelet {OLD} with CRI-O 1.35 was installed again", run.error)
                self.assertEqual(run.incidents, [])
                node = self.fleet.nodes()["c1"]["status"]["nodeInfo"]
                self.assertEqual((node["kubeletVersion"], node["containerRuntimeVersion"]), (OLD, BEFORE))
                self.fleet.request(do="set", on="c1", broken_kubelet="")
                self.fleet.run(*APPLY).check()
                self.assert_cluster_runs(NEW, AFTER)

    @slow
    def test_an_interrupted_installation_is_finished_although_the_new_version_runs(self):
        self.fleet.request(do="runtime", on="w1", version=AFTER)
        self.assertNotRegex(self.fleet.run(*APPLY, "--dry-run").check().out, "w1 .*CRI-O")
        self.fleet.write("w1", "/var/lib/kcluster/runtime-upgrade/unfinished", "cri-o=1.36.*")
        self.assertIn(f"w1: {SCRIPT}", self.fleet.run(*APPLY).check().programs)

    @slow
    def test_one_that_is_of_no_package_is_named_and_stays_in_a_rollback_too(self):
        self.fleet.request(do="script", text="./input cri-o", exit=4, output="", times=1000)
        self.assertIn("not from a package", " ".join(self.fleet.run(*APPLY).check().events("warning")))
        self.assert_cluster_runs(NEW, BEFORE)
        set_runtime(self.fleet, AFTER)
        self.assertIn("not from a package", " ".join(self.fleet.run(*ROLLBACK).check().events("warning")))
        self.assert_cluster_runs(OLD, AFTER)


class OneControlPlane(WithCrio):
    start = staticmethod(small_fleet)

    def test_the_api_server_outlasts_the_pods_whose_removal_needs_it(self):
        self.fleet.run(*APPLY).check()
        self.assertEqual(self.assert_one_orderly_restart("c1", NEW, AFTER), [])

    def test_by_hand_the_package_is_fetched_before_the_drain(self):
        by_hand = ("upgrade", "node", "--drain", "--cri-o=1.36")
        self.fleet.fail_program(f"{SCRIPT} --download-only", times=1)
        self.assertNotEqual(self.fleet.run(*by_hand, on="w1").exit, 0)
        self.assertEqual((len(self.fleet.pods("web")), leftovers(self.fleet)), (2, []))
        self.assertNotIn(f"w1: {SCRIPT}", self.fleet.run(*by_hand, "--dry-run", on="w1").check().programs)
        self.fleet.run(*by_hand, on="w1").check()
        self.assertEqual(self.assert_one_orderly_restart("w1", OLD, AFTER), [])
        self.assertIn("nothing was changed", self.fleet.run(*by_hand, on="w1").check().out)

    def test_the_flag_is_refused_where_it_makes_no_sense(self):
        self.assertIn("--cri-o needs --drain", self.refused("upgrade", "node", "--cri-o=1.36", on="w1"))
        for text in ("new", "1.36.2", "1"):
            self.assertIn("such as 1.36", self.refused("upgrade", "node", "--drain", f"--cri-o={text}", on="w1"))
        set_runtime(self.fleet, "containerd://2.2.0")
        self.assertIn("runtime is containerd", self.refused("upgrade", "node", "--drain", "--cri-o=1.36", on="w1"))
