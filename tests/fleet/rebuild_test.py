"""A restore onto new machines, when the cluster was not as kcluster had left it."""

import json
from functools import cache

from fleet.cases import CONTROL_PLANES, MARKER, RESTORE, back_up_and_write, replace_control_planes, upgrade
from fleet.simulation import APPLY, FILE, NEW, Fleet, FleetTest, small_fleet

HOSTS = "/etc/hosts"


def replace_with(fleet, names):
    for name in [each for each in CONTROL_PLANES if each in fleet.names]:
        fleet.destroy(name)
    for name in names:
        fleet.add(name, "control-plane")
    fleet.file["machines"].sort(key=lambda machine: machine["name"])


class Rebuild(FleetTest):
    def test_right_after_an_upgrade_the_new_version_comes_back(self):
        upgrade(self.fleet)
        self.fleet.cluster["kubernetesVersion"] = self.fleet.first_version = NEW
        replace_control_planes(self.fleet)
        self.assertEqual(self.fleet.run(*RESTORE).exit, 0)
        self.assertIn(f"kube-apiserver:{NEW}", json.dumps(self.fleet.machines()["n2"]))
        self.assertEqual(self.fleet.run(*APPLY).check().actions(), [])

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

    def test_the_remedy_brings_it_to_the_new_address_and_keeps_what_was_written_since(self):
        back_up_and_write(self.fleet)
        replace_with(self.fleet, ["n1"])
        self.fleet.power("w2", "off")
        run = self.fleet.run(*RESTORE)
        self.assertRegex(run.out, "(?s)w2 +nothing: it cannot be reached.*the cluster is restored")
        self.assertIn(f"run `kcluster apply -f {FILE}` once the machine is reachable", run.error)
        self.fleet.api(MARKER.rpartition("/")[0], "POST", {"metadata": {"name": MARKER.rpartition("/")[2]}})
        self.fleet.power("w2", "on")
        self.fleet.run(*APPLY).check()
        self.assertIn("https://10.0.1.4:6443", self.fleet.read("w2", "/etc/kubernetes/kubelet.conf"))
        self.assertIsNotNone(self.fleet.api(MARKER))
