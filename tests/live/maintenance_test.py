"""Maintenance of a lived-in cluster: who notices it, and what is refused. See also tests/fleet/workloads_test.py."""

import json
import unittest
from functools import partial

from kclab.cluster import Cluster
from kclab.parts.chosen import CURRENT
from kclab.settings import CONTROL, CONTROL_PLANES
from kclab.shell import wait
from live.changes import kcluster, result, sh
from live.clusters import own_lab
from live.protected_site import FROM_FILE
from live.ssh_site import APPLY
from live.tenants import NEW_PODS, POLICY, SHOP, WORKERS, application, lived_in_site, policy, raise_version
from live.traffic import assert_no_failure

DNS = "k8s-app=kube-dns"
REBOOT = ["reboot", *FROM_FILE, "--yes"]


class LivedInCluster(unittest.TestCase):
    maxDiff = None

    def clients(self):
        return self.tenants.clients(self.site.nodes[-1], self.tenants.streams(self.site))

    def assert_all_is_back(self):
        """At once: the command has waited for it."""
        self.assertEqual(self.tenants.unready(), [])
        self.assertEqual(len(set(self.tenants.nodes_of(DNS))), 2)
        for node in self.site.first.objects("nodes"):
            self.assertNotIn("maintenance", json.dumps(node["metadata"]["annotations"]))
            self.assertFalse(node["spec"].get("unschedulable"))
        self.tenants.assert_data_is_mounted()


class MaintenanceOfThree(LivedInCluster):
    @classmethod
    def setUpClass(cls):
        cls.site, cls.tenants = lived_in_site(own_lab(cls, "livemaint3"), [CONTROL])
        cls.kubectl = cls.site.cluster.kubectl

    def refusal(self, *words):
        pods = [pod["metadata"]["uid"] for pod in self.site.cluster.objects("pods", "-n", SHOP)]
        done = self.site.run(*words)
        self.assertEqual(done.code, 2, done.err)
        self.assertEqual([pod["metadata"]["uid"] for pod in self.site.cluster.objects("pods", "-n", SHOP)], pods)
        return done.err

    def test_1_dns_is_spread_and_status_says_what_each_machine_takes_with_it(self):
        self.assertEqual(len(set(self.tenants.nodes_of(DNS))), 2)
        status = result(self.site.nodes[0], "status")
        stops = {each["node"]: each["stops"] for each in status["singlePointsOfFailure"]}
        self.assertEqual((stops[CONTROL], status["warnings"]), (["the API"], []))
        self.assertIn("StatefulSet shop/db", stops[WORKERS[0]])

    def test_2_a_policy_that_would_refuse_the_replacements_is_named(self):
        self.tenants.create(SHOP, *policy("limits", SHOP, "has(object.spec.containers[0].resources.limits)"))
        trial = ["-n", SHOP, "run", "trial", "--image=none", "--labels=app=trial", "--dry-run=server"]
        wait("the policy", 30, lambda: not self.kubectl(*trial).ok, 0.3)
        self.assertRegex(self.refusal(*REBOOT), "Deployment shop/web: its new pods would be refused: .*'limits'")
        self.kubectl("delete", "validatingadmissionpolicybinding", "limits").check()
        wait("the policy's end", 30, lambda: self.kubectl(*trial).ok, 0.3)

    def test_3_a_webhook_without_which_the_node_could_not_be_uncordoned_is_refused(self):
        def pin(selector):
            patch = json.dumps({"spec": {"template": {"spec": {"nodeSelector": selector}}}})
            self.kubectl("-n", POLICY, "patch", "deployment/gate", "--type=merge", "-p", patch).check()
            self.kubectl("-n", POLICY, "rollout", "status", "deployment/gate").check()

        pin({"kubernetes.io/hostname": WORKERS[1]})
        self.addCleanup(pin, None)
        self.tenants.create(SHOP, self.tenants.webhook(NEW_PODS | {"operations": ["UPDATE"], "resources": ["nodes"]}))
        self.addCleanup(self.tenants.create, SHOP, self.tenants.webhook())
        self.assertRegex(self.refusal(*REBOOT), "webhook gate.example.com: .*the node could not be uncordoned")

    def test_4_kubelet_settings_that_would_push_pods_out_are_refused(self):
        worker = self.site.lab.node(WORKERS[1])
        room = self.kubectl("get", "node", worker.name, "-o", "jsonpath={.status.allocatable.memory}").check().out
        large = {"resources": {"requests": {"memory": f"{int(room.removesuffix('Ki')) // 1024 - 500}Mi"}}}
        self.tenants.create(SHOP, application("large", pod={"nodeName": worker.name}, container=large, replicas=1))
        self.addCleanup(self.kubectl, "-n", SHOP, "delete", "deployment/large", "--cascade=foreground")
        self.tenants.await_ready()
        self.site.document["kubelet"] = [{"role": "worker", "settings": {"systemReserved": {"memory": "1Gi"}}}]
        self.addCleanup(self.site.document.pop, "kubelet")
        self.assertRegex(self.refusal(*APPLY), f"{worker.name}: the new kubelet settings leave .* of memory")

    def test_5_no_dns_query_fails_in_an_upgrade_by_hand_or_its_rollback(self):
        def images():
            addons = ("deployment/coredns", "daemonset/kube-proxy")
            for addon in addons:
                self.kubectl("-n", "kube-system", "rollout", "status", addon).check()
            wait("the old pods' end", 60, lambda: "Terminating" not in self.kubectl("get", "pods", "-A").out, 1)
            return set(self.kubectl("-n", "kube-system", "get", *addons, "-o", "jsonpath={..image}").out.split())

        before = images()
        upgrade = ["apply", CURRENT, "--ignore-preflight-errors=SystemVerification"]
        for words, kept in ((upgrade, set()), (["rollback"], before)):
            with self.clients() as seen:
                kcluster(self.site.nodes[0], "upgrade", *words, "--yes").check()
                self.assertEqual(images() & before, kept)
            assert_no_failure(seen, "application", "DNS")

    def assert_a_policy_against_kube_proxy_is_refused(self):
        self.tenants.create(SHOP, *policy("unprivileged", "kube-system", "!has(object.spec.hostNetwork)"))
        trial = ["-n", "kube-system", "run", "trial", "--image=none", "--dry-run=server"]
        trial.append('--overrides={"spec": {"hostNetwork": true}}')
        wait("the policy", 30, lambda: not self.kubectl(*trial).ok, 0.3)
        self.assertRegex(self.refusal(*APPLY), "DaemonSet kube-system/kube-proxy: .*'unprivileged'")
        self.kubectl("delete", "validatingadmissionpolicybinding", "unprivileged").check()
        wait("the policy's end", 30, lambda: self.kubectl(*trial).ok, 0.3)

    def test_6_an_upgrade_names_the_database_and_the_application_misses_no_request(self):
        raise_version(self.site)
        self.assert_a_policy_against_kube_proxy_is_refused()
        with self.clients() as seen:
            done = self.site.drive(*APPLY)
        (only,) = done["impact"]
        self.assertEqual((only["object"], only["nodes"]), ("StatefulSet shop/db", [WORKERS[0]]))
        self.assertIn("no other node has its local volume", only["effect"])
        assert_no_failure(seen, "application", "DNS", "watch")
        self.assertNotRegex(json.dumps(seen["writes to the endpoint"]), "forbidden|refused")
        self.assertNotIn("kcluster-api-hold", sh(self.site.nodes[0], "iptables-save"))
        self.assert_all_is_back()

    def test_7_a_new_cpu_manager_policy_drains_the_node_and_starts_its_kubelet(self):
        settings = {"cpuManagerPolicy": "static", "reservedSystemCPUs": "0"}
        self.site.document["kubelet"] = [{"machines": [WORKERS[1]], "settings": settings}]
        with self.clients() as seen:
            (step,) = self.site.apply("--skip-check")
        self.assertIn(f"{WORKERS[1]}: drain, ", step)
        self.assertIn('"static"', sh(self.site.lab.node(WORKERS[1]), "cat /var/lib/kubelet/cpu_manager_state"))
        assert_no_failure(seen, "application")

    def test_8_a_kubelet_that_keeps_exiting_gets_its_old_settings_back(self):
        self.site.document["kubelet"][0]["settings"]["reservedSystemCPUs"] = "999"
        self.assertRegex(self.site.refused("--skip-check"), "(?s)rolled back.*it keeps exiting.*online-cpus")
        self.site.await_health()
        self.tenants.await_ready()


class MaintenanceOfFive(LivedInCluster):
    API = ("writes to the endpoint", "writes to the Service", "watch")

    @classmethod
    def setUpClass(cls):
        cls.site, cls.tenants = lived_in_site(own_lab(cls, "livemaint5"), CONTROL_PLANES)

    def assert_nothing_is_forwarded(self):
        for node in self.site.named("control-plane"):
            wait("the forwarding to end", 30, lambda node=node: "kcluster-virtual-ip" not in sh(node, "iptables-save"))

    def test_1_nobody_notices_a_renewal_and_the_virtual_ip_stays(self):
        holders = self.site.holders()
        with self.clients() as seen:
            self.site.drive("certs", "renew", "all", *FROM_FILE)
        assert_no_failure(seen, "application", "DNS", *self.API)
        self.assertEqual(self.site.holders(), holders)
        self.assert_nothing_is_forwarded()

    def test_2_nobody_notices_an_upgrade(self):
        raise_version(self.site)
        with self.clients() as seen:
            self.site.drive(*APPLY)
        assert_no_failure(seen, "application", "DNS", *self.API)
        self.assert_all_is_back()
        self.assert_nothing_is_forwarded()
        self.assertEqual(self.site.apply("--dry-run"), [])

    def test_2b_the_api_servers_leave_their_service_before_they_reboot(self):
        """The clients' own machine is left out. A reboot moves the virtual IP."""
        *_, witness = self.site.nodes
        self.addCleanup(self.site.machines.update, dict(self.site.machines))
        del self.site.machines[witness.name]
        with self.clients() as seen:
            self.site.drive(*REBOOT)
        assert_no_failure(seen, "application", "DNS", "writes to the Service", "watch")
        self.assert_all_is_back()

    def test_3_the_api_and_dns_outlive_the_power_of_each_machine(self):
        """Until a lost node counts as not ready, its replica still gets its share of the queries."""
        for node in self.site.nodes:
            self.assertEqual(len(set(self.tenants.nodes_of(DNS))), 2)
            witness = next(each for each in reversed(self.site.nodes) if each is not node)
            witness.push(self.site.laptop.read("/root/.kube/config"), "/root/users.conf", "0600")
            write = ["kubectl", "--kubeconfig=/root/users.conf", "--request-timeout=3s", "create", "cm", node.name]
            node.kill()
            try:
                self.assertTrue(any(self.resolves(witness) for _ in range(20)), f"no DNS without {node.name}")
                wait("a write", 60, partial(self.is_created, witness, write), 0.5)
            finally:
                node.up()
            self.site.forget_neighbours()
            self.site.await_health()
            self.tenants.await_ready()

    @staticmethod
    def is_created(node, command):
        done = node.exec(command)
        return done.ok or "already exists" in done.err

    def resolves(self, node):
        return bool(Cluster(self.site.lab, node).resolve())
