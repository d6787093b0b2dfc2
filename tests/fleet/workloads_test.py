"""What drains do for workloads. The simulator notes an incident whenever a last ready replica is evicted."""

import json

from fleet.laws import leftovers
from fleet.simulation import APPLY, NEW, FleetTest, kill_driver, meanwhile, small_fleet

REBOOT = ("reboot", "--yes")
NEVER = 10**6
BUDGETS = "/apis/policy/v1/namespaces/default/poddisruptionbudgets"


def ready(pods):
    return sum(pod["status"]["phase"] == "Running" for pod in pods)


class Replicas(FleetTest):
    def boots(self):
        return [name for name in self.fleet.names if self.fleet.machines()[name]["boots"]]

    def test_two_on_one_node_go_one_by_one_and_are_ready_when_the_run_ends(self):
        for number in (1, 2):
            self.fleet.start_pod(f"shop-{number}", "w1", "shop")
        self.fleet.run(*REBOOT).check()
        self.assertEqual(ready(self.fleet.pods("shop")), 2)

    def test_the_nodes_of_a_batch_do_not_each_take_one_of_two(self):
        self.fleet.run(*REBOOT, "--batch=2").check()

    def test_without_the_wait_the_last_one_goes(self):
        run = self.fleet.run(*REBOOT, "--batch=2", "--workload-timeout=0")
        self.assertEqual((run.exit, run.incidents), (0, ["the last ready replica of web was evicted"]))
        self.assertEqual(leftovers(self.fleet), [])

    def test_one_that_does_not_come_back_stops_this_run_and_the_next(self):
        for name in ("w1", "w2"):
            self.fleet.start_pod(f"shop-{name}", name, "shop", start=NEVER)
        for _ in range(2):
            run = self.fleet.run(*REBOOT, "--workload-timeout=10m")
            self.assertRegex(run.error, "(?s)w1: .*default/shop has 1 of 2 replicas ready.*--workload-timeout=0")
            self.assertEqual((self.boots(), run.incidents), (["c1", "c2", "c3", "w1"], []))
            self.assertFalse(self.fleet.nodes()["w1"]["spec"].get("unschedulable"))

    def test_an_apply_without_drains_is_not_held_up_by_that(self):
        for name in ("w1", "w2"):
            self.fleet.start_pod(f"shop-{name}", name, "shop", start=NEVER)
        self.fleet.run(*REBOOT)
        self.fleet.run(*APPLY).check()
        self.assertEqual(leftovers(self.fleet), [])

    def test_a_drain_that_waits_in_vain_for_a_replacement_uncordons_its_node(self):
        for number in (1, 2):
            self.fleet.start_pod(f"shop-{number}", "w1", "shop", start=NEVER)
        for run in (self.fleet.run(*REBOOT), self.fleet.run("node", "remove", "w1", on="c1")):
            self.assertRegex(run.error, "last ready replica of ReplicaSet default/shop")
            self.assertEqual((ready(self.fleet.pods("shop")), run.incidents), (1, []))
            self.assertFalse(self.fleet.nodes()["w1"]["spec"].get("unschedulable"))

    def test_the_removal_of_a_node_that_turns_out_to_be_dead_waits_for_none(self):
        for name in ("w1", "w2"):
            self.fleet.start_pod(f"shop-{name}", name, "shop", start=NEVER)
        dies = [{"do": "power", "on": "w1", "state": "off"}, {"do": "wait", "seconds": 60}]
        self.fleet.run(
            "node", "remove", "w1", on="c1", fault={"wait": "node w1 to be drained", "requests": dies}
        ).check()
        self.assertNotIn("w1", self.fleet.nodes())

    def test_one_that_was_broken_before_holds_nothing_up(self):
        self.fleet.start_pod("shop-1", "w1", "shop", start=NEVER)
        self.fleet.api("/api/v1/namespaces/default/pods/shop-1", "DELETE")
        self.fleet.run(*REBOOT).check()

    def test_a_drain_that_is_typed_on_a_node_keeps_one_too(self):
        self.fleet.run("upgrade", "apply", NEW, "--yes", on="c1").check()
        for number in (1, 2):
            self.fleet.start_pod(f"shop-{number}", "c2", "shop", start=NEVER)
        run = self.fleet.run("upgrade", "node", "--drain", on="c2")
        self.assertRegex(run.error, "last ready replica of ReplicaSet default/shop")
        self.assertEqual((ready(self.fleet.pods("shop")), run.incidents), (1, []))

    def test_one_that_new_kubelet_settings_break_stops_the_run_before_the_next_machine(self):
        self.fleet.file["kubelet"] = [{"role": "worker", "settings": {"maxPods": 50}}]
        with self.fleet.scenario():
            (call,) = (call for call in self.fleet.run(*APPLY).calls if call[0] == "w1" and call[1].startswith("step "))
        unready = {"status": {"conditions": [{"type": "Ready", "status": "False"}]}}
        breaks = {"do": "api", "method": "PATCH", "path": "/api/v1/namespaces/default/pods/web-w1", "body": unready}
        run = self.fleet.run(*APPLY, fault=meanwhile(call, breaks))
        self.assertRegex(run.error, "(?s)w1: .*default/web has 1 of 2 replicas ready")
        self.assertNotIn("maxPods", self.fleet.read("w2", "/var/lib/kubelet/config.yaml"))

    def test_a_daemon_counts_as_ready_only_once_its_kubelet_has_reported_it_after_the_boot(self):
        template = {"metadata": {"labels": {"app": "storage"}, "annotations": {"seconds-to-start": "30"}}}
        daemons = {"metadata": {"name": "storage"}, "spec": {"template": template}}
        self.fleet.api("/apis/apps/v1/namespaces/kube-system/daemonsets", "POST", daemons)
        for name in ("w1", "w2"):  # nothing else delays the next reboot
            self.fleet.api(f"/api/v1/namespaces/default/pods/web-{name}", "PATCH", {"status": {"phase": "Succeeded"}})
            self.fleet.api(f"/api/v1/namespaces/default/pods/web-{name}", "PATCH", {"spec": {"nodeName": "elsewhere"}})
        self.fleet.pods("web")
        look = {"do": "api", "method": "GET", "path": "/api/v1/namespaces/kube-system/pods/storage-w1", "body": None}
        run = self.fleet.run(*REBOOT, fault=meanwhile(["w2", "read-whole", 1], look)).check()
        status = run.meanwhile[0]["body"]["status"]
        self.assertEqual(status["conditions"][0]["status"], "True")
        self.assertRegex(status["containerStatuses"][0]["containerID"], "-1$")  # the number of its boots

    def test_an_invalid_timeout_is_refused(self):
        for words in (REBOOT, APPLY):
            self.assertIn("in --workload-timeout", self.refused(*words, "--workload-timeout=-1s"))


class AfterTheOnlyControlPlaneRestarts(FleetTest):
    start = staticmethod(small_fleet)

    def test_an_upgrade_drains_no_worker_until_services_follow_their_pods_again(self):
        self.fleet.cluster["kubernetesVersion"] = NEW
        self.assertEqual(self.fleet.run(*APPLY).check().incidents, [])

    def test_nor_does_a_reboot(self):
        self.assertEqual(self.fleet.run(*REBOOT).check().incidents, [])

    def test_clients_that_do_not_reconnect_stop_the_run_before_the_next_drain(self):
        dead = {"metadata": {"annotations": {"server": "https://10.0.0.99:6443"}}}
        path = "/api/v1/namespaces/kube-system/pods/kube-proxy-w2"
        breaks = {"do": "api", "method": "PATCH", "path": path, "body": dead}
        run = self.fleet.run(*REBOOT, fault=meanwhile(["c1", "prepare-reboot", 1], breaks))
        self.assertRegex(run.error, "(?s)2 of 3 clients watch EndpointSlices.*--workload-timeout=0")
        self.assertEqual([pod["metadata"]["name"] for pod in self.fleet.pods("web")], ["web-w1", "web-w2"])

    def test_without_the_waits_pods_would_get_requests_after_their_end(self):
        incidents = self.fleet.run(*REBOOT, "--workload-timeout=0").incidents
        self.assertRegex(" ".join(incidents), "while no controller worked.*while no kube-proxy watched")


class Impact(FleetTest):
    def block(self):
        status = {"expectedPods": 2, "desiredHealthy": 2}
        spec = {"selector": {"matchLabels": {"app": "web"}}}
        self.fleet.api(BUDGETS, "POST", {"metadata": {"name": "web"}, "spec": spec, "status": status})

    def test_the_plan_names_a_single_replica_before_the_question(self):
        self.fleet.start_pod("db-0", "w2", "db")
        self.fleet.cluster["kubernetesVersion"] = NEW
        for words in (("reboot",), ("apply",)):
            run = self.fleet.run(*words)
            self.assertIn("aborted", run.error)
            self.assertIn("ReplicaSet default/db on w2: it has only one ready replica", run.out)
        (only,) = json.loads(self.fleet.run(*APPLY, "--dry-run", "-o", "json").out)["impact"]
        self.assertEqual((only["object"], only["nodes"]), ("ReplicaSet default/db", ["w2"]))

    def test_a_budget_that_allows_nothing_is_refused_before_the_control_plane_changes(self):
        self.block()
        self.fleet.cluster["kubernetesVersion"] = NEW
        self.assertRegex(self.refused(*APPLY), "(?s)PodDisruptionBudget default/web: .*no eviction.*--force")
        self.assertIn("allows no eviction", self.fleet.run(*APPLY, "--force", "--dry-run").check().out)

    def test_such_a_budget_is_refused_by_every_drain(self):
        self.block()
        for words, where in ((REBOOT, "laptop"), (("node", "remove", "w1"), "c1")):
            self.assertIn("PodDisruptionBudget default/web: it needs 2 of 2 pods", self.refused(*words, on=where))

    def test_a_hook_before_the_drain_may_relax_it(self):
        self.block()
        self.fleet.file["hooks"] = [{"name": "scale", "when": "beforeDrain", "run": "scale-up"}]
        self.assertIn("allows no eviction", self.fleet.run(*REBOOT, "--dry-run").check().out)


class Addons(FleetTest):
    def break_new_kube_proxies(self, annotations):
        self.fleet.nodes()
        self.fleet.pods("web")  # the first ones have started
        self.fleet.request(do="proxies", annotations=annotations)
        self.fleet.cluster["kubernetesVersion"] = NEW

    def test_a_new_kube_proxy_that_does_not_start_ends_an_upgrade_before_any_drain(self):
        self.break_new_kube_proxies({"seconds-to-start": str(NEVER)})
        run = self.fleet.run(*APPLY)
        self.assertRegex(run.error, "(?s)kube-proxy-c1 on c1 is not ready.*upgrade rollback")
        self.assertNotIn("drain", " ".join(run.actions()))

    def test_one_that_was_broken_before_does_not(self):
        self.break_new_kube_proxies({"seconds-to-start": str(NEVER)})
        self.fleet.api("/api/v1/namespaces/kube-system/pods/kube-proxy-w1", "DELETE")
        self.fleet.run(*APPLY).check()

    def test_one_that_runs_but_reaches_no_api_server_stops_this_run_and_the_next_before_any_drain(self):
        self.break_new_kube_proxies({"server": "https://10.0.0.99:6443"})
        for words in (APPLY, APPLY, REBOOT):
            run = self.fleet.run(*words)
            self.assertRegex(run.error, "(?s)Services may not work on this node.*--workload-timeout=0")
            self.assertNotIn("drain", " ".join(run.actions()))
        self.assertEqual(self.fleet.run(*APPLY, "--workload-timeout=0").exit, 0)

    def test_kube_proxy_waits_for_the_old_pods_of_coredns_there_and_back_but_not_forever(self):
        self.fleet.cluster["kubernetesVersion"] = NEW
        stopping = {"name": "old", "labels": {"k8s-app": "kube-dns"}, "deletionTimestamp": "2025-01-01T00:00:00Z"}
        self.fleet.api("/api/v1/namespaces/kube-system/pods", "POST", {"metadata": stopping})
        for words in (APPLY, ("upgrade", "rollback", "--yes")):
            self.assertIn("CoreDNS to roll out", " ".join(self.fleet.run(*words).check().events("warning")))


class AddonsOfOne(FleetTest):
    start = staticmethod(small_fleet)
    BY_HAND = (("upgrade", "apply", NEW, "--yes"), ("upgrade", "rollback", "--yes"))

    def test_coredns_waits_for_the_new_kube_proxy_there_and_back_but_not_forever(self):
        self.fleet.pods("web")  # the first ones have started
        self.fleet.request(do="proxies", annotations={"seconds-to-start": str(NEVER)})
        self.assertNotIn("DNS queries", self.fleet.run(*self.BY_HAND[0], "--dry-run", on="c1").check().err)
        for words in self.BY_HAND:
            self.assertRegex(self.fleet.run(*words, on="c1").check().err, "DNS queries.*kube-proxy to roll out")

    def test_it_says_nothing_if_kube_proxy_starts_or_a_worker_is_down(self):
        for power in ("on", "off"):
            self.fleet.power("w2", power)
            for words in self.BY_HAND:
                self.assertNotIn("DNS queries", self.fleet.run(*words, on="c1").check().err)

    def test_a_kube_proxy_whose_phase_is_skipped_stays_as_it_is(self):
        path = "/apis/apps/v1/namespaces/kube-system/daemonsets/kube-proxy"
        before = self.fleet.api(path)["spec"]
        self.fleet.run(*self.BY_HAND[0], "--skip-phases=addon/kube-proxy", on="c1").check()
        self.assertEqual(self.fleet.api(path)["spec"], before)


class SinglePoints(FleetTest):
    def status(self):
        return json.loads(self.fleet.run("status", "-o", "json", on="c1").out)

    def test_status_names_the_members_that_etcd_cannot_spare(self):
        self.assertEqual(self.status()["singlePointsOfFailure"], [])
        self.fleet.power("c3", "off")
        stops = {each["node"]: each["stops"] for each in self.status()["singlePointsOfFailure"]}
        self.assertEqual(stops, {"c1": ["the API"], "c2": ["the API"]})

    def test_status_warns_of_dns_on_one_node_and_the_plan_of_a_join_says_that_a_pod_moves(self):
        owner = {"kind": "ReplicaSet", "name": "coredns-1", "uid": "dns", "controller": True}
        labels = {"k8s-app": "kube-dns", "pod-template-hash": "1"}
        status = {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}
        for name in ("coredns-a", "coredns-b"):
            metadata = {"name": name, "labels": labels, "ownerReferences": [owner]}
            pod = {"metadata": metadata, "spec": {"nodeName": "c1"}, "status": status}
            self.fleet.api("/api/v1/namespaces/kube-system/pods", "POST", pod)
        self.assertIn("all pods of CoreDNS run on c1", " ".join(self.status()["warnings"]))
        self.fleet.add("w3", "worker")
        self.assertIn("coredns on c1: one of its pods is evicted", self.fleet.run(*APPLY, "--dry-run").check().out)


class Kernels(FleetTest):
    def test_a_machine_with_a_newer_kernel_needs_a_reboot(self):
        self.fleet.write("w1", "/boot/vmlinuz-6.10.0", "")
        self.fleet.write("w1", "/boot/default", "6.10.0")
        self.fleet.write("w2", "/boot/vmlinuz-5.15.0", "")
        self.fleet.write("c1", "/boot/vmlinuz-6.10.0-1-rt", "")
        self.assertIn("rebooted 1 of 5", self.fleet.run(*REBOOT, "--if-needed").check().out)
        self.assertEqual(self.fleet.machines()["w1"]["boots"], 1)


class GracefulShutdown(FleetTest):
    FLAG = "--shutdown-delay-duration=3s"

    def servers_with_the_flag(self):
        manifests = (
            self.fleet.read(name, "/etc/kubernetes/manifests/kube-apiserver.yaml") for name in self.fleet.names
        )
        return sum(self.FLAG in (text or "") for text in manifests)

    def test_several_control_planes_have_it_from_the_start_and_the_file_needs_no_line_for_it(self):
        self.assertEqual(self.servers_with_the_flag(), 3)
        self.assertIn("no changes", self.fleet.run(*APPLY).check().out)

    def test_a_reboot_that_is_killed_once_the_api_server_has_stopped_can_be_repeated(self):
        killed = self.fleet.run(*REBOOT, fault=kill_driver(["c2", "prepare-reboot", 1]))
        self.assertEqual((killed.struck, killed.incidents), (True, []))
        self.assertNotIn("kube-apiserver", self.fleet.machines()["c2"]["pods"])
        self.fleet.await_recovery_timer()
        self.assertEqual(self.fleet.run(*REBOOT).check().incidents, [])
        self.assertEqual(leftovers(self.fleet), [])

    def test_the_file_can_choose_another_delay(self):
        self.fleet.cluster["apiServer"] = {"extraArgs": [{"name": "shutdown-delay-duration", "value": "20s"}]}
        self.fleet.run(*APPLY).check()
        self.assertEqual(self.servers_with_the_flag(), 0)

    def test_a_cluster_without_it_gets_it_with_its_upgrade_and_loses_it_with_the_rollback(self):
        flags = ("shutdown-delay-duration", "shutdown-watch-termination-grace-period")
        self.fleet.run(
            "reconfigure", "apply", "-y", *(f"--unset=apiServer.extraArgs.{each}" for each in flags), on="c1"
        ).check()
        for name in ("c2", "c3"):
            self.fleet.run("reconfigure", "node", on=name).check()
        self.assertIn("no changes", self.fleet.run(*APPLY).check().out)
        self.fleet.cluster["kubernetesVersion"] = NEW
        self.fleet.run(*APPLY).check()
        self.assertEqual(self.servers_with_the_flag(), 3)
        self.assertIn("no changes", self.fleet.run(*APPLY).check().out)
        self.fleet.run("upgrade", "rollback", "--yes").check()
        self.assertEqual(self.servers_with_the_flag(), 0)
