"""`config generate` writes a first file from ssh addresses. tests/live/journey_test.py runs it over real ssh."""

import yaml

from extent import slow
from fleet.simulation import APPLY, FILE, OLD, FleetTest, Run, blank_fleet, command

ADDRESSES = [f"10.0.1.{number}" for number in range(1, 6)]


class Generate(FleetTest):
    start = staticmethod(blank_fleet)

    def generate(self, *words):
        return Run(**self.fleet.request(**command() | {"words": ["config", "generate", *words]}))

    def machines(self, *words):
        return next(yaml.safe_load_all(self.generate(*words).check().out))

    def test_apply_makes_a_cluster_from_the_file_as_it_is(self):
        before = self.fleet.changes()
        text = self.generate("--control-planes=3", *(f"ubuntu@{each}" for each in ADDRESSES)).check().out
        self.assertEqual(self.fleet.changes(), before)
        machines, cluster = yaml.safe_load_all(text)
        self.assertEqual(machines["machines"], self.fleet.file["machines"])
        self.assertEqual((machines["ssh"], cluster["kubernetesVersion"]), ({"user": "ubuntu"}, OLD))
        self.assertIn("\n# backup: ", text)
        self.assertEqual(machines["profile"], "hardened")
        # The simulator has neither a bridge nor serving certificates.
        text = text.replace("podNetwork: bridge", "podNetwork: none").replace("profile: hardened", "")
        self.fleet.write("laptop", FILE, text)
        Run(**self.fleet.request(**command(*APPLY))).check()
        self.assertEqual(list(self.fleet.nodes()), self.fleet.names)

    def test_users_and_ports_that_differ_stay_with_their_machines(self):
        machines = self.machines(f"root@{ADDRESSES[0]}:2222", ADDRESSES[3])
        self.assertEqual(machines["ssh"], {})
        self.assertEqual([each.get("ssh") for each in machines["machines"]], [{"user": "root", "port": 2222}, None])

    def test_a_control_plane_without_workers_runs_pods(self):
        self.assertEqual(self.machines(ADDRESSES[0])["machines"][0]["taints"], [])

    def test_machines_in_two_subnets_get_the_tunnel(self):
        self.fleet.request(do="add", name="far", address="10.9.0.1", kubelet="")
        self.assertEqual(self.machines(*ADDRESSES[:2])["podNetwork"], "bridge")
        self.assertEqual(self.machines(ADDRESSES[0], "10.9.0.1")["podNetwork"], "vxlan")

    def test_the_bridge_is_only_chosen_where_the_packets_of_pods_were_seen_to_arrive(self):
        self.assertEqual(self.machines(ADDRESSES[0])["podNetwork"], "vxlan")
        self.fleet.request(do="set", on="c3", drops_pod_packets=True)
        self.assertEqual(self.machines(*ADDRESSES[:2])["podNetwork"], "bridge")
        self.assertEqual(self.machines(*ADDRESSES)["podNetwork"], "vxlan")
        self.assertIn("`bridge` will not work", self.generate("--pod-network=bridge", *ADDRESSES).check().said())

    def test_the_file_has_the_users_choices_the_machines_system_and_the_renewal_timer(self):
        machines = self.machines("--runtime=cri-o", "--pod-network=calico", *ADDRESSES[:2])
        chosen = [machines[key] for key in ("runtime", "podNetwork", "bundle", "renewCertificates")]
        self.assertEqual(chosen, ["cri-o", "calico", {"systems": ["debian-12/amd64"]}, True])
        self.assertIn("use vxlan, bridge, calico", self.generate("--pod-network=cilium", ADDRESSES[0]).remedy)

    @slow
    def test_a_small_disk_gets_its_exception_with_a_warning_and_only_a_control_plane_needs_one(self):
        self.fleet.request(do="set", on="w1", disk_bytes=10**10)
        self.assertNotIn("ignorePreflightErrors", self.generate(ADDRESSES[0], ADDRESSES[3]).check().out)
        run = self.generate(ADDRESSES[3], ADDRESSES[0]).check()
        self.assertRegex(run.said(), "10.0 GB in total; .* the file allows that")
        self.fleet.write("laptop", FILE, run.out.replace("podNetwork: bridge", "podNetwork: none"))
        Run(**self.fleet.request(**command(*APPLY))).check()

    def test_host_names_that_are_equal_or_no_node_names_are_replaced_with_a_warning(self):
        for number, name in enumerate(("Ubuntu", "ubuntu", "a}, {b", "worker1", "123"), 1):
            self.fleet.request(do="add", name=name, address=f"10.0.1.10{number}", kubelet="")
        run = self.generate(*(f"10.0.1.10{number}" for number in range(1, 6))).check()
        names = [each["name"] for each in next(yaml.safe_load_all(run.out))["machines"]]
        self.assertEqual(names, ["control1", "worker2", "worker3", "worker1", "123"])
        self.assertIn("so the file calls it control1", run.said())

    def test_nothing_is_printed_if_a_machine_is_off_twice_in_the_list_or_in_a_cluster(self):
        self.assertIn("no IP address of its own", self.generate(ADDRESSES[0], f"root@{ADDRESSES[0]}").error)
        self.fleet.power("w2", "off")
        run = self.generate(*ADDRESSES)
        self.assertEqual((run.out, ADDRESSES[4] in run.error), ("", True))
        self.fleet.run(*APPLY)
        self.assertRegex(self.generate(ADDRESSES[0]).error, "(?s)already in a cluster.*config print machines")
