"""The command line of `kcluster apply` and `--file`, without machines."""

from cli.root import CLUSTER, INIT, RootTest


class Machines(RootTest):
    def test_the_printed_example_is_valid_with_and_without_its_optional_keys(self):
        example = self.run_here("config", "print", "machines-defaults").stdout
        complete = example
        for key in ("ssh", "taints", "endpoint", "backup"):
            complete = complete.replace(f"# {key}:", f"{key}:")
        for text in (example, complete):
            done = self.run_here("config", "validate", "--config=-", input=text)
            self.assertEqual((done.stdout, done.stderr), ("ok\n", ""))

    def test_a_virtual_ip_serves_only_the_port_of_the_api_servers(self):
        cluster = f"{CLUSTER}kubernetesVersion: v1.37.3\ncontrolPlaneEndpoint: 192.168.1.10:8443\n"
        machines = (
            "apiVersion: kcluster.dev/v1alpha1\nkind: Machines\nendpoint: {virtualIP: 192.168.1.10}\n"
            f"machines: [{{name: c, address: 192.168.1.20, role: control-plane}}]\n---\n{cluster}"
        )
        for words, text in ((["init", "--virtual-ip=192.168.1.10"], cluster), (["config", "validate"], machines)):
            refused = self.run_here(*words, "--config=-", input=text)
            self.assertIn("cannot serve the port", refused.stderr)
            self.assertEqual(refused.returncode, 3)
        bound = f"{machines}---\n{INIT}localAPIEndpoint: {{bindPort: 8443}}\n"
        self.assertEqual(self.run_here("config", "validate", "--config=-", input=bound).stdout, "ok\n")

    def test_a_reset_that_is_meant_for_other_machines_never_resets_this_one(self):
        file = str(self.root / "sound.yaml")
        before = self.snapshot()
        for words in (
            ["-f", ""],
            ["--force", "--file", ""],
            ["-f", file, "--dry-run"],
            ["--file", file, "phase", "cleanup-node"],
        ):
            with self.subTest(words):
                self.assertEqual((self.run_here("reset", *words).returncode, self.snapshot()), (3, before))
