"""Machines that are off for a long time, and those that the user leaves out."""

import json

from extent import slow
from fleet.cases import BALANCER, add_control_planes, kube_proxy_pods, servers_in_use, upgrade, versions
from fleet.simulation import APPLY, NEW, OLD, FleetTest, kill_driver, small_fleet

REBOOT = ("reboot", "--yes")


def rebooted(fleet):
    return [name for name, machine in fleet.machines().items() if machine["boots"]]


def proxy_versions(fleet):
    return {name: pod["image"].rpartition(":")[2] for name, pod in kube_proxy_pods(fleet).items()}


class AWorkerIsOff(FleetTest):
    def setUp(self):
        super().setUp()
        kube_proxy_pods(self.fleet)  # they have started
        self.fleet.power("w1", "off")

    def test_an_upgrade_replaces_kube_proxy_on_the_others_and_status_says_what_the_worker_needs(self):
        self.fleet.cluster["kubernetesVersion"] = NEW
        run = self.fleet.run(*APPLY)
        self.assertEqual((run.exit, run.incidents), (1, []))
        self.assertIn("--except w1", run.remedy)
        self.assertNotIn("next:", run.out)
        self.assertEqual(proxy_versions(self.fleet), {"c1": NEW, "c2": NEW, "c3": NEW, "w1": OLD, "w2": NEW})
        needs = f"w1: it has missed changes, and has yet to upgrade the kubelet to {NEW}"
        self.assertIn(needs, run.said())
        for on in ("laptop", "c2"):
            self.assertIn(needs, " ".join(self.fleet.run("status", on=on).out.split()))
        self.fleet.power("w1", "on")
        self.fleet.run(*APPLY).check()
        self.assertEqual(versions(self.fleet), {NEW})
        self.assertNotIn("missed", self.fleet.run("status").out)

    def test_status_says_that_it_still_has_a_file_which_has_left_the_machines_file(self):
        self.fleet.power("w1", "on")
        self.fleet.file["files"] = [{"path": "/etc/shop/password", "content": "hunter2"}]
        self.fleet.run(*APPLY).check()
        self.fleet.power("w1", "off")
        self.assertNotIn("missed", self.fleet.run(*APPLY, "--except=w1").check().said())
        for files in ([{"path": "/etc/shop/password", "content": "changed"}], []):
            self.fleet.file["files"] = files
            self.fleet.run(*APPLY, "--except=w1").check()
            self.assertIn(
                "w1: it has missed changes, and has yet to get the changes to `files`",
                " ".join(self.fleet.run("status", on="c2").out.split()),
            )
        self.fleet.power("w1", "on")
        self.fleet.run(*APPLY).check()
        self.assertNotIn("missed", self.fleet.run("status").out)

    def test_a_rollout_that_an_interrupted_run_has_left_stuck_is_in_the_next_plan(self):
        self.fleet.cluster["kubernetesVersion"] = NEW
        self.fleet.run(*APPLY, fault=kill_driver(["c3", f"step upgrade the control plane to {NEW}", 1]))
        self.assertIn("replace kube-proxy's old pods", self.fleet.run(*APPLY, "--except=w1").check().out)
        self.assertEqual(proxy_versions(self.fleet)["w2"], NEW)

    def test_a_reboot_does_the_others_and_fails_unless_the_worker_is_left_out(self):
        with self.fleet.scenario():
            run = self.fleet.run(*REBOOT)
            self.assertEqual((run.exit, len(run.events("ended")) >= 4, run.incidents), (1, True, []))
            self.assertRegex(run.out, "w1 +nothing: it cannot be reached")
        run = self.fleet.run(*REBOOT, "--except", "w1").check()
        self.assertIn("rebooted 4 of 5", run.out)
        self.assertNotIn("10.0.1.4", [host for host, _ in run.logins])

    @slow
    def test_a_rollback_does_without_it_only_if_it_has_missed_the_upgrade(self):
        with self.fleet.scenario():
            self.fleet.power("w1", "on")
            upgrade(self.fleet)
            self.fleet.power("w1", "off")
            self.assertIn("would be newer than the API servers", self.refused("upgrade", "rollback", "--yes"))
        self.fleet.cluster["kubernetesVersion"] = NEW
        self.fleet.run(*APPLY, "--except=w1").check()
        self.fleet.run("upgrade", "rollback", "--yes")
        self.assertEqual(versions(self.fleet), {OLD})


class TheFirstControlPlaneIsReplaced(FleetTest):
    start = staticmethod(small_fleet)

    def setUp(self):
        super().setUp()
        kube_proxy_pods(self.fleet)
        add_control_planes(self.fleet)

    def test_kube_proxy_moves_without_a_worker_that_is_off_and_one_apply_catches_that_up(self):
        self.fleet.power("w2", "off")
        run = self.fleet.run(*APPLY, "--except=w2").check()
        self.assertIn("changed: c1: point kube-proxy at the API balancer", run.out)
        self.assertIn("w2: it has missed changes, and has yet to use the API balancer", run.said())
        moved = [name for name, pod in kube_proxy_pods(self.fleet).items() if pod["server"] == BALANCER]
        self.assertEqual(moved, ["c1", "c2", "c3", "w1"])
        self.fleet.drop("c1")
        self.fleet.run(*APPLY, "--except=w2", "--prune").check()
        self.fleet.power("c1", "off")
        self.fleet.cluster["kubernetesVersion"] = NEW
        self.fleet.file["kubelet"] = [{"role": "worker", "settings": {"maxPods": 50}}]
        self.fleet.run(*APPLY, "--except=w2").check()
        self.fleet.power("w2", "on")
        self.fleet.run(*APPLY).check()
        self.assertEqual((servers_in_use(self.fleet), versions(self.fleet)), ({BALANCER}, {NEW}))
        self.assertIn("no changes", self.fleet.run(*APPLY).check().out)

    def test_a_worker_that_runs_cannot_be_left_out_of_the_move(self):
        self.assertRegex(self.refused(*APPLY, "--except=w2"), "w2: it runs, but gets no API balancer")

    def test_the_only_api_server_that_kube_proxy_knows_is_not_removed(self):
        self.fleet.cluster["controlPlaneEndpoint"] = "10.0.0.100:6443"
        self.fleet.run(*APPLY).check()
        path = "/api/v1/namespaces/kube-system/configmaps/kube-proxy"
        kubeconfig = self.fleet.api(path)["data"]["kubeconfig.conf"].replace("10.0.0.100", "10.0.1.1")
        self.fleet.api(path, "PATCH", {"data": {"kubeconfig.conf": kubeconfig}})
        self.fleet.drop("c1")
        for words, on in (((*APPLY, "--prune"), "laptop"), (("node", "remove", "c1"), "c2")):
            self.assertIn("kube-proxy knows no other API server", self.refused(*words, on=on))


class Selection(FleetTest):
    def setUp(self):
        super().setUp()
        for name in ("c2", "w2"):
            self.fleet.spec(name)["labels"] = {"zone": "b"}

    def test_exec_selects_by_name_role_and_label(self):
        for flags, names in (
            (["--only=worker"], ["w1", "w2"]),
            (["--only", "zone=b,c1"], ["c1", "c2", "w2"]),
            (["--only=control-plane", "--except=zone=b"], ["c1", "c3"]),
        ):
            words = ["exec", *flags, "-o", "json", "--file", "/root/cluster.yaml", "--", "timeout", "1", "true"]
            self.fleet.run("status")  # it writes the file
            run = self.fleet.request(do="run", on="laptop", user="ana", words=words)
            self.assertEqual([each["name"] for each in json.loads(run["out"])["machines"]], names)

    def test_a_reboot_of_workers_needs_no_control_plane_that_is_off(self):
        self.fleet.power("c1", "off")
        self.fleet.run(*REBOOT, "--only=worker").check()
        self.assertEqual(rebooted(self.fleet), ["c1", "w1", "w2"])  # c1 has lost its power

    def test_a_reboot_leaves_out_a_control_plane_that_runs(self):
        self.assertRegex(self.fleet.run(*REBOOT, "--only=zone=b").check().out, "c1 +nothing: it is left out")
        self.assertEqual(rebooted(self.fleet), ["c2", "w2"])

    def test_an_upgrade_of_one_worker_takes_the_control_planes_along_and_prunes_no_other(self):
        self.fleet.cluster["kubernetesVersion"] = NEW
        self.fleet.run(*APPLY, "--only=w1", "--prune").check()
        kubelets = {name: node["status"]["nodeInfo"]["kubeletVersion"] for name, node in self.fleet.nodes().items()}
        self.assertEqual(kubelets, {"c1": NEW, "c2": NEW, "c3": NEW, "w1": NEW, "w2": OLD})
        self.assertRegex(self.fleet.history_rows()[-1], "apply -f +succeeded")

    def test_a_selection_that_cannot_be_meant_is_refused(self):
        self.assertIn("did you mean worker?", self.refused(*REBOOT, "--only=workers"))
        self.assertIn('"zone=c" matches no machine', self.refused(*REBOOT, "--except=zone=c"))
        self.assertIn("leave no machine", self.refused(*REBOOT, "--only=w1", "--except=worker"))
        self.assertIn("apply needs every control plane", self.refused(*APPLY, "--except=zone=b"))
