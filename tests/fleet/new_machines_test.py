"""What apply does about machines that lack something. tests/live/first_day_test.py has the real kernel and apt."""

from fleet.simulation import APPLY, FleetTest, blank_fleet


class NewMachines(FleetTest):
    start = staticmethod(blank_fleet)

    def test_libcurl_is_installed_as_a_step_of_the_plan_and_not_by_a_dry_run(self):
        self.fleet.request(do="set", on="w1", lacks_libcurl=True)
        shown = self.fleet.run("apply", "--dry-run").check()
        self.assertRegex(shown.out, "w1 .*install libcurl4")
        self.assertNotIn("apt_install", " ".join(shown.programs))
        self.assertIn("apt_install libcurl4", " ".join(self.fleet.run(*APPLY).check().programs))

    def test_a_worker_without_a_name_server_stops_a_new_cluster_and_may_join_one_that_runs(self):
        self.fleet.write("w2", "/etc/resolv.conf", "")
        self.assertRegex(self.refused(*APPLY), "(?s)w2: .*has no name server")
        worker = self.fleet.file["machines"].pop()
        self.fleet.run(*APPLY).check()
        self.fleet.file["machines"].append(worker)
        self.assertIn("has no name server", self.fleet.run(*APPLY).check().said())

    def test_a_small_disk_of_a_worker_without_packages_is_only_a_warning(self):
        self.fleet.request(do="set", on="w1", disk_bytes=2 * 10**10, kubelet="")
        self.assertIn("20.0 GB in total", self.fleet.run(*APPLY).check().said())

    def test_every_control_plane_of_a_running_cluster_gets_the_profile_and_both_timers(self):
        self.fleet.run(*APPLY).check()
        self.fleet.file |= {"profile": "hardened", "renewCertificates": True}
        self.fleet.run(*APPLY).check()
        for name in ("c1", "c2", "c3"):
            server = self.fleet.read(name, "/etc/kubernetes/manifests/kube-apiserver.yaml")
            self.assertIn("--audit-policy-file=/etc/kubernetes/hardening/", server)
            self.assertTrue(self.fleet.read(name, "/etc/kubernetes/hardening/audit-policy.yaml"))
            for timer in ("renew", "approve-serving"):
                self.assertTrue(self.fleet.read(name, f"/etc/systemd/system/kcluster-certs-{timer}.timer"))
        self.assertIn("serverTLSBootstrap: true", self.fleet.read("w2", "/var/lib/kubelet/config.yaml"))
        self.assertEqual(self.fleet.run(*APPLY).check().actions(), [])

    def test_the_plan_names_the_kubelets_file_modes_when_it_hardens_a_node_and_not_afterwards(self):
        def steps_with_modes():
            plan = self.fleet.run(*APPLY).check().actions()
            self.assertIn("c2: apply the changed settings", " ".join(plan))
            return [each.partition(":")[0] for each in plan if "the kubelet's unit and configuration to 0600" in each]

        self.fleet.run(*APPLY).check()
        self.fleet.file["profile"] = "hardened"
        self.assertCountEqual(steps_with_modes(), self.fleet.nodes())
        self.fleet.cluster["scheduler"] = {"extraArgs": [{"name": "v", "value": "2"}]}
        self.assertEqual(steps_with_modes(), [])
