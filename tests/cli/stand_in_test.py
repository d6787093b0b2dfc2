"""What kubeadm's users and scripts type, and what changes when the program is called as kubeadm."""

import json

from cli.root import KCLUSTER, SOUND, RootTest

CERTS = ("init", "phase", "certs", "ca", "--config")


class Typed(RootTest):
    def test_flags_that_kubeadm_takes_without_using_them(self):
        for words in (
            ("config", "print", "init-defaults", "--kubeconfig", "/x"),
            ("--kubeconfig", "/x", "token", "generate"),
            ("version", "--vmodule=a=1"),
        ):
            done = self.run_here(*words)
            self.assertEqual((done.returncode, done.stderr), (0, ""))

    def test_a_patch_with_another_ending_is_told_to_be_renamed(self):
        (self.root / "patches").mkdir()
        (self.root / "patches/kube-apiserver.yml").write_text("spec: {}\n")
        (self.root / "patched.yaml").write_text("patches: {directory: /patches}\n" + SOUND)
        done = self.run_here("init", "phase", "control-plane", "all", "--config", "/patched.yaml")
        self.assertRegex(done.stderr, r"(?s)must end in \.yaml.*rename it to kube-apiserver\.yaml")
        self.assertIn("must end in .yaml", self.run_here("upgrade", "node", "--patches", "/patches").stderr)

    def test_a_backup_of_a_patch_is_not_told_to_replace_its_original(self):
        (self.root / "patches").mkdir()
        for name in ("kube-apiserver.yaml", "kube-apiserver.yaml.bak"):
            (self.root / "patches" / name).write_text("spec: {}\n")
        (self.root / "patched.yaml").write_text("patches: {directory: /patches}\n" + SOUND)
        said = self.run_here("init", "phase", "control-plane", "all", "--config", "/patched.yaml").stderr
        self.assertIn("merge it into kube-apiserver.yaml", said)
        self.assertNotIn("rename", said)

    def test_a_patch_that_does_not_apply_names_the_missing_key(self):
        (self.root / "patches").mkdir()
        (self.root / "patches/kube-apiserver+json.yaml").write_text("- {op: remove, path: /spec/none}\n")
        (self.root / "patched.yaml").write_text("patches: {directory: /patches}\n" + SOUND)
        said = self.run_here("init", "phase", "control-plane", "all", "--config", "/patched.yaml").stderr
        self.assertIn("does not apply to kube-apiserver: key 'none' not found", said)

    def test_certificates_for_ten_years_get_one_warning_with_its_line(self):
        (self.root / "long.yaml").write_text(SOUND + "certificateValidityPeriod: 87600h\n")
        said = self.run_here(*CERTS, "/long.yaml").stderr
        self.assertRegex(said, r"warning: /long.yaml:\d+: certificateValidityPeriod")
        self.assertEqual(said.count("longer than the recommended"), 1, said)

    def test_addons_are_printed_and_kubeconfigs_go_where_they_are_wanted(self):
        printed = self.run_here("init", "phase", "addon", "kube-proxy", "--print-manifest", "--config", "/sound.yaml")
        self.assertIn("kind: DaemonSet", printed.stdout)
        self.run_here(*CERTS, "/sound.yaml")
        self.run_here("init", "phase", "kubeconfig", "admin", "--kubeconfig-dir", "/tmp", "--config", "/sound.yaml")
        self.assertTrue((self.root / "tmp/admin.conf").exists())

    def test_a_list_flag_leaves_the_argument_behind_it(self):
        done = self.run_here("upgrade", "apply", "--ignore-preflight-errors", "Swap", "v1.99.0")
        self.assertIn("does not support Kubernetes v1.99", done.stderr)

    def test_a_document_of_another_program_is_passed_over_by_init_and_refused_by_validate(self):
        (self.root / "more.yaml").write_text(SOUND + "---\napiVersion: audit.k8s.io/v1\nkind: Policy\n")
        done = self.run_here(*CERTS, "/more.yaml")
        self.assertEqual(done.returncode, 0)
        self.assertIn("Policy", done.stderr)
        self.assertEqual(self.run_here("config", "validate", "--config", "/more.yaml").returncode, 3)

    def test_a_map_of_v1beta3_in_v1beta4_is_told_as_that(self):
        (self.root / "mixed.yaml").write_text(SOUND + "apiServer: {extraArgs: {a: b}}\n")
        self.assertIn("mapping of v1beta3", self.run_here(*CERTS, "/mixed.yaml").stderr)


class CalledAsKubeadm(RootTest):
    def setUp(self):
        super().setUp()
        self.program = self.root / "kubeadm"
        self.program.symlink_to(KCLUSTER)

    def test_the_version_is_kubernetes(self):
        short = self.run_here("version", "-o", "short").stdout.strip()
        self.assertRegex(short, r"^v1\.\d\d\.\d+$")
        self.assertEqual(
            json.loads(self.run_here("version", "-o", "json").stdout)["clientVersion"]["gitVersion"], short
        )
        self.assertRegex(self.run_here("version").stdout, f'^kubeadm version: .*GitVersion:"{short}"')

    def test_every_failure_exits_with_1(self):
        self.assertEqual(self.run_here("init", "--no-such-flag").returncode, 1)

    def test_an_unknown_key_is_a_warning_except_to_validate(self):
        (self.root / "odd.yaml").write_text(SOUND + "odd: 1\n")
        done = self.run_here(*CERTS, "/odd.yaml")
        self.assertEqual(done.returncode, 0)
        self.assertIn("unknown key", done.stderr)
        self.assertEqual(self.run_here("config", "validate", "--config", "/odd.yaml").returncode, 1)

    def test_a_label_that_no_kubelet_matches_is_refused(self):
        done = self.run_here("config", "images", "list", "--kubernetes-version", "stable-1.20")
        self.assertIn("no installed kubelet matches", done.stderr)
