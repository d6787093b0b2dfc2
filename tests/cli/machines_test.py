"""The command line of `kcluster apply` and `--file`, without machines."""

import lzma
import os
import pwd
import re

from cli.root import CLUSTER, INIT, RootTest


class Machines(RootTest):
    def test_the_printed_example_is_valid_with_and_without_its_optional_keys(self):
        example = self.run_here("config", "print", "machines-defaults").stdout
        complete = example
        for key in ("ssh", "taints", "endpoint", "backup", "registries", "proxy", "files", "kubelet", "addons"):
            complete = complete.replace(f"# {key}:", f"{key}:")
        for text in (example, complete):
            done = self.run_here("config", "validate", "--syntax-only", "--config=-", input=text)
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
            ["cka-worker1"],
            ["--force", "cka-worker1"],
            ["--force", "--file", ""],
            ["-f", file, "--dry-run"],
            ["--file", file, "phase", "cleanup-node"],
        ):
            with self.subTest(words):
                self.assertEqual((self.run_here("reset", *words).returncode, self.snapshot()), (3, before))

    def test_a_restore_does_not_consume_a_redirected_backup_while_it_looks_for_a_machines_file(self):
        backup = self.root / "backup.tar.xz"
        backup.write_bytes(lzma.compress(b"a backup"))
        for directory in ("dev", "var/tmp"):
            (self.root / directory).mkdir()
        (self.root / "dev/stdin").symlink_to("/backup.tar.xz")
        for flags in (["--force"], []):
            with self.subTest(flags), backup.open() as redirected:
                done = self.run_here("etcd", "restore", "/dev/stdin", "--pki", *flags, stdin=redirected)
                self.assertIn("compressed with xz", done.stderr)

    def test_a_backup_that_has_the_name_of_a_yaml_file_is_still_opened(self):
        (self.root / "cluster.yaml").write_bytes(lzma.compress(b"a backup"))
        self.assertIn("compressed with xz", self.run_here("etcd", "restore", "/cluster.yaml", "--pki").stderr)

    def test_without_home_the_users_kubeconfig_is_where_the_user_database_says(self):
        kubeconfig = f"{pwd.getpwuid(os.getuid()).pw_dir}/.kube/config"
        broken = self.root / kubeconfig.lstrip("/")
        broken.parent.mkdir(parents=True)
        broken.write_text("[not, a, kubeconfig]")
        tools = self.root / "bin"  # without ssh, so that no machine is asked
        tools.mkdir()
        (tools / "getent").symlink_to("/usr/bin/getent")
        example = self.run_here("config", "print", "machines-defaults").stdout
        for home in ({}, {"HOME": ""}):
            done = self.run_here("apply", "--yes", "--file=-", input=example, env={"PATH": str(tools)} | home)
            self.assertIn(kubeconfig, done.stderr)

    def with_backup(self, keys):
        example = self.run_here("config", "print", "machines-defaults").stdout
        return re.sub(r"# backup: .*", f"backup: {{{keys}}}", example)

    def test_an_off_site_backup_needs_a_key_or_the_word_that_it_has_none(self):
        for keys, says in (
            ("destination: s3://b/p, keyFile: k, keepFor: 30d, s3: {region: eu-west-1}, drill: true", ""),
            ("destination: s3://b, encrypt: false", ""),
            ("destination: s3://b", "add keyFile or publicKey"),
            ("destination: https://minio/b, keyFile: k", "use s3://BUCKET/PREFIX"),
            ("destination: s3://b, keyFile: k, encrypt: false", "although there is a key"),
            ("destination: s3://b, keyFile: k, directory: /var/backups", "not used beside a destination"),
            ("s3: {endpoint: minio}", "backup.destination"),
            ("keepFor: a month", 'invalid duration "a month"'),
        ):
            with self.subTest(keys):
                done = self.run_here("config", "validate", "--syntax-only", "--config=-", input=self.with_backup(keys))
                self.assertIn(says, done.stderr)
                self.assertEqual(done.returncode, 3 if says else 0, done.stderr)

    def test_before_a_backup_f_is_force_and_with_a_machines_file_it_is_that_file(self):
        (self.root / "cluster").write_text(self.with_backup("keep: 1"))
        before = self.snapshot()
        for words, says in (
            (["-f", "/none.tar"], "there is no file /none.tar"),
            (["-f", "/typo.yaml", "/none.tar"], "no configuration file /typo.yaml"),
            (["/none.tar", "-f", "/typo.yaml"], "no configuration file /typo.yaml"),
            (["-f", "/one.tar", "/two.tar"], "more than one backup"),
            (["-f", "/cluster", "--pki"], "--pki is for one machine"),
            (["--from-member", "/none.tar"], "--from-member takes no file"),
        ):
            with self.subTest(words):
                done = self.run_here("etcd", "restore", *words)
                self.assertIn(says, done.stderr)
                self.assertEqual((done.returncode, self.snapshot()), (3, before))
