"""One cause gives one finding, however many machines see it."""

from fleet.simulation import APPLY, FILE, FleetTest, blank_fleet, command, meanwhile

PROXY = "/api/v1/namespaces/kube-system/configmaps/kube-proxy"


class OneFinding(FleetTest):
    def point_kube_proxy_at(self, address):
        proxy = self.fleet.api(PROXY)
        proxy["data"]["kubeconfig.conf"] = proxy["data"]["kubeconfig.conf"].replace("10.0.0.100", address)
        self.fleet.api(PROXY, "PUT", proxy)

    def test_a_held_lock_is_one_finding_that_names_the_machines(self):
        other = command("reboot", "--yes", user="bo")
        (refused,) = self.fleet.run(*APPLY, fault=meanwhile(["c1", "facts", 1], other)).meanwhile
        self.assertEqual(refused["error"].count("ana@laptop"), 1, refused["error"])
        self.assertIn("c1, c2, c3, w1, w2: ana@laptop (kcluster apply)", refused["error"])

    def test_a_lost_quorum_is_named_once_with_the_remedy_for_the_file(self):
        for name in ("c2", "c3"):
            self.fleet.reinstall(name, name, "control-plane")
        for words in ("status", "doctor"):
            run = self.fleet.run(words)
            said = run.out + run.error
            self.assertEqual(said.count("etcd restore"), 1, said)
            self.assertIn(f"etcd restore --file {FILE} --from-member", said)

    def test_a_removed_server_of_kube_proxy_is_named_once_and_the_remedy_works(self):
        self.point_kube_proxy_at("10.0.1.99")
        fault = "kube-proxy's ConfigMap points to https://10.0.1.99:6443"
        self.assertEqual(self.fleet.run("status").out.count(fault), 1)
        error = self.fleet.run("doctor").error
        self.assertEqual(error.count(fault), 1, error)
        self.assertIn("`kcluster reconfigure endpoint 10.0.0.100:6443`", error)
        self.fleet.run("reconfigure", "endpoint", "10.0.0.100:6443", on="c1").check()
        self.assertNotIn("kube-proxy", self.fleet.run("status").out)


class OneWarning(FleetTest):
    start = staticmethod(blank_fleet)

    def test_a_warning_of_the_preflight_is_not_repeated_at_the_end(self):
        config = "/boot/config-6.1.0"
        self.fleet.write("c1", config, self.fleet.read("c1", config).replace("CONFIG_CFS_BANDWIDTH", "CONFIG_OTHER"))
        self.assertEqual(self.fleet.run(*APPLY).check().said().count("CFS_BANDWIDTH"), 1)
