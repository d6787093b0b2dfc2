"""The rules for the ranges of a new cluster, and that they do not judge one that exists."""

import re

from extent import slow
from fleet import inherited_test
from fleet.simulation import APPLY, NEW, OLD, FleetTest, blank_fleet

CILIUM = "10.0.0.0/8"  # contains the Service range, and the machines


class NewCluster(FleetTest):
    start = staticmethod(blank_fleet)

    def test_a_pod_range_that_contains_services_and_machines_is_a_warning(self):
        self.fleet.cluster["networking"] = {"podSubnet": CILIUM}
        said = self.fleet.run(*APPLY).check().said()
        self.assertIn("overlaps the service subnet", said)
        self.assertIn("contains this node's own address", said)

    def test_what_kubeadm_refuses_is_refused(self):
        self.fleet.cluster["networking"] = {"serviceSubnet": "11.0.0.0/8"}
        self.assertRegex(self.refused(*APPLY), "11.0.0.0/8 is too large")
        self.assertRegex(self.refused("init", "--service-cidr=11.0.0.0/8", on="c1"), "11.0.0.0/8 is too large")

    def test_so_is_what_the_built_in_network_cannot_work_with(self):
        self.fleet.file["podNetwork"] = "bridge"
        for pods, says in (
            (CILIUM, "overlaps its network|own address"),
            ("10.100.0.0/16", "lies within the service subnet"),
        ):
            self.fleet.cluster["networking"] = {"podSubnet": pods}
            self.assertRegex(self.refused(*APPLY), says)
            self.assertRegex(self.refused("init", "--pod-network=bridge", f"--pod-network-cidr={pods}", on="c1"), says)


class ExistingCluster(inherited_test.Inherited):
    def setUp(self):
        super().setUp()
        ranges = f"networking:\n  podSubnet: {CILIUM}\n  serviceSubnet: 10.96.0.0/11\n"
        self.edit_map(
            "kubeadm-config", "ClusterConfiguration", lambda text: re.sub("(?m)^networking:\n( .*\n)*", ranges, text)
        )
        for name in ("c1", "c2", "c3"):
            self.fleet.write(name, "/var/lib/kubelet/pods/one/etc-hosts", "")  # it has run pods
            self.fleet.run("init", "phase", "control-plane", "all", on=name).check()
        self.fleet.wait(60)

    @slow
    def test_it_is_printed_extended_reconfigured_and_upgraded(self):
        text = self.assert_printed("^$", has="(?s)podSubnet: 10.0.0.0/8.*serviceSubnet: 10.96.0.0/11")
        for name, role in (("c4", "control-plane"), ("w3", "worker")):
            self.fleet.add(name, role)
            text = text.replace("machines:\n", f"machines:\n- {self.fleet.spec(name)}\n")
        said = self.apply(text).check().said()
        self.assertIn("the cluster keeps its ranges", said)
        self.assertNotIn("choose another range", said)
        self.fleet.run("reconfigure", "apply", "--yes", "--set=scheduler.extraArgs.v=2", on="c1").check()
        self.fleet.run("reconfigure", "adopt", "--yes", on="c1").check()
        self.apply(text.replace(OLD, NEW)).check()
        self.fleet.run("status", on="c1").check()
