"""A restore onto new machines, when the cluster was not as kcluster had left it."""

import json
from functools import cache

from extent import slow
from fleet.cases import (
    CONTROL_PLANES,
    MARKER,
    RESTORE,
    add_control_planes,
    back_up_and_write,
    replace_control_planes,
    upgrade,
)
from fleet.simulation import APPLY, NEW, Fleet, FleetTest, small_fleet

BALANCED = "/var/lib/kcluster/api-balancer.json"
HOSTS = "/etc/hosts"


def replace_with(fleet, names):
    for name in [each for each in CONTROL_PLANES if each in fleet.names]:
        fleet.destroy(name)
    for name in names:
        fleet.add(name, "control-plane")
    fleet.file["machines"].sort(key=lambda machine: machine["name"])


class BehindTheBalancer(FleetTest):
    start = staticmethod(small_fleet)

    @slow
    def test_every_node_learns_the_addresses_of_three_new_control_planes(self):
        add_control_planes(self.fleet)
        self.fleet.run(*APPLY).check()
        replace_control_planes(self.fleet)
        self.assertEqual(self.fleet.run(*RESTORE).exit, 0)
        wanted = [f"{self.fleet.spec(name)['address']}:6443" for name in ("n1", "n2", "n3")]
        for name in self.fleet.nodes():
            self.assertEqual(json.loads(self.fleet.read(name, BALANCED))["servers"], wanted, name)
        self.assertIsNone(self.fleet.api(MARKER))
        self.assertEqual(self.fleet.run(*APPLY).check().actions(), [])


class Rebuild(FleetTest):
    @slow
    def test_right_after_an_upgrade_the_new_version_comes_back(self):
        upgrade(self.fleet)
        self.fleet.cluster["kubernetesVersion"] = self.fleet.first_version = NEW
        replace_control_planes(self.fleet)
        self.assertEqual(self.fleet.run(*RESTORE).exit, 0)
        self.assertIn(f"kube-apiserver:{NEW}", json.dumps(self.fleet.machines()["n2"]))
        self.assertEqual(self.fleet.run(*APPLY).check().actions(), [])

    @slow
    def test_a_token_that_was_deleted_after_the_backup_does_not_come_back(self):
        self.fleet.run("token", "create", "abcdef.0123456789abcdef", on="c1", user="root").check()
        replace_control_planes(self.fleet)
        for flags in ((), ("--keep-tokens",)):
            with self.subTest(flags), self.fleet.scenario():
                self.assertEqual(self.fleet.run(*RESTORE, *flags).exit, 0)
                token = self.fleet.api("/api/v1/namespaces/kube-system/secrets/bootstrap-token-abcdef")
                self.assertEqual(token is not None, bool(flags))

    def test_a_restore_is_not_begun_again_unasked_when_a_control_plane_is_lost_in_its_last_step(self):
        back_up_and_write(self.fleet)
        self.fleet.power("w2", "off")
        self.assertNotEqual(self.fleet.run(*RESTORE).exit, 0)
        self.fleet.reinstall("c3", "c3", "control-plane")
        self.assertIn("add --discard-writes", self.refused(*RESTORE))

    def test_the_plan_says_how_a_control_plane_that_joins_will_differ(self):
        pod = {"kind": "Pod", "metadata": {"name": "vip", "namespace": "kube-system"}, "spec": {"containers": []}}
        for name in CONTROL_PLANES:
            self.fleet.write(name, "/etc/kubernetes/manifests/vip.yaml", json.dumps(pod))
        back_up_and_write(self.fleet)
        replace_with(self.fleet, ["n1", "n2"])
        planned = " ".join(self.fleet.run(*RESTORE, "--dry-run").check().out.split())
        self.assertRegex(planned, "n2 will join with the file's configuration, .* the static pod kube-system/vip")


@cache
def fleet_with_named_endpoint():
    """Only /etc/hosts resolves its endpoint, to its one control plane."""
    fleet = Fleet(1, 2)
    fleet.cluster["controlPlaneEndpoint"] = "api.corp:6443"
    for name in ("laptop", *fleet.names):
        fleet.write(name, HOSTS, "127.0.0.1 localhost\n10.0.1.1 api.corp # the cluster\n")
    fleet.run(*APPLY).check()
    return fleet


class NamedEndpoint(FleetTest):
    start = staticmethod(fleet_with_named_endpoint)

    def test_every_machine_resolves_the_endpoint_to_the_new_control_plane(self):
        back_up_and_write(self.fleet)
        replace_with(self.fleet, ["n1"])
        self.fleet.add("w3", "worker")
        self.assertIn("resolve api.corp to 10.0.1.4 in /etc/hosts", self.fleet.run(*RESTORE, "--dry-run").check().out)
        with self.fleet.scenario():
            self.fleet.power("w2", "off")
            self.assertRegex(self.fleet.run(*RESTORE, "--dry-run").out, "w2 .* resolve api.corp to 10.0.1.4 in its")
        run = self.fleet.run(*RESTORE)
        self.assertEqual(run.exit, 0, run.error)
        self.assertEqual(self.fleet.read("w1", HOSTS), "127.0.0.1 localhost\n10.0.1.4 api.corp # the cluster\n")
        for name in ("n1", "w3"):
            self.assertIn("10.0.1.4 api.corp\n", self.fleet.read(name, HOSTS))
        self.assertEqual(sorted(self.fleet.nodes()), ["n1", "w1", "w2", "w3"])


class WorkerOff(FleetTest):
    start = staticmethod(small_fleet)

    def restore_and_write(self):
        back_up_and_write(self.fleet)
        replace_with(self.fleet, ["n1"])
        self.fleet.power("w2", "off")
        run = self.fleet.run(*RESTORE)
        self.assertRegex(run.out, "(?s)w2 +nothing: it cannot be reached.*the cluster is restored")
        self.assertIn("the same command", run.error)
        self.fleet.api(MARKER.rpartition("/")[0], "POST", {"metadata": {"name": MARKER.rpartition("/")[2]}})

    @slow
    def test_either_command_brings_it_to_the_new_address_and_keeps_what_was_written_since(self):
        self.restore_and_write()
        for words in (RESTORE, APPLY):
            with self.subTest(words[0]), self.fleet.scenario():
                self.assertNotEqual(self.fleet.run(*words).exit, 0)
                self.assertIn("add --discard-writes", self.fleet.run(*RESTORE).said())
                self.assertIsNotNone(self.fleet.api(MARKER))
                self.fleet.power("w2", "on")
                self.fleet.run(*words).check()
                self.assertIn("https://10.0.1.4:6443", self.fleet.read("w2", "/etc/kubernetes/kubelet.conf"))
                self.assertIsNotNone(self.fleet.api(MARKER))
                self.assertEqual(self.fleet.run(*RESTORE).exit, 0)  # That restore is complete, so this is a new one.
                self.assertIsNone(self.fleet.api(MARKER))

    def test_the_data_is_restored_again_on_request(self):
        self.restore_and_write()
        self.fleet.run(*RESTORE, "--discard-writes")
        self.assertIsNone(self.fleet.api(MARKER))
