"""What a new user types and writes: near misses get the right suggestion, and ordinary forms are accepted."""

import json
import re

import jsonschema
import yaml

from cli.help_pages import commands, flags_in
from cli.root import API, CLUSTER, ROOT, RootTest

OWN = "apiVersion: kcluster.dev/v1alpha1\n"
MACHINES = f"{OWN}kind: Machines\nmachines: [{{name: c, address: 192.168.1.20, role: control-plane}}]\n"
PHASE = f"{OWN}kind: Phase\nname: mine\ncommand: join\nafter: kubelet-start\nrun: [sleep, 30]\n"
FLANNEL = """apiVersion: v1
kind: ConfigMap
metadata: {name: kube-flannel-cfg, namespace: kube-flannel}
data: {net-conf.json: '{"Network": "10.244.0.0/16"}'}
"""


def file_with(keys="", version="v1.37.3", settings=""):
    return f"{MACHINES}{keys}\n---\n{CLUSTER}kubernetesVersion: {version}\n{settings}"


class Validate(RootTest):
    def validate(self, text, *flags):
        (self.root / "cluster.yaml").write_text(text)
        return self.run_here("config", "validate", "-f", "/cluster.yaml", *flags, env={"HOME": "/root"})

    def assert_refused(self, text, pattern):
        done = self.validate(text)
        self.assertRegex(done.stderr, f"(?s){pattern}")
        self.assertEqual((done.returncode, done.stdout), (3, ""))
        return done.stderr

    def test_packages_modules_and_sysctls_that_would_do_harm_are_refused(self):
        for keys, pattern in {
            "packages: [nfs-common-]": "package name",
            "packages: [--purge]": "package name",
            "packages: [nfs-common open-iscsi]": "use one name",
            "packages: [kubelet]": "installs kubelet itself",
            "kernelModules: [-r]": "module name",
            "sysctls: {vm/../../etc: 1}": "invalid name",
            'sysctls: {vm.swappiness: "1\\nkernel.x = 2"}': "on one line",
            "sysctls: {net.ipv4.ip_forward: 0}": "must be 1, because pods need it",
            "sysctls: {net/ipv4/ip_forward: 0}": "must be 1, because pods need it",
            "sysctls: {net.ipv4.conf.all.forwarding: 0}": "must be 1, because pods need it",
            "sysctls: {net/ipv4/conf/default/forwarding: 0}": "must be 1, because pods need it",
            "sysctls: {net//ipv4/./ip_forward: 0}": "invalid name",
            "sysctls: {vm/overcommit_memory: 0}": "must be 1, because the kubelet",
            "profile: cis": "use hardened",
        }.items():
            with self.subTest(keys):
                self.assert_refused(file_with(keys), pattern)

    def test_no_sysctl_undoes_what_the_setup_script_sets(self):
        script = (ROOT / "scripts/node/setup-container.sh").read_text()
        names = re.findall(r"(net\.[\w.-]+) = 1\b", script)
        self.assertGreaterEqual(len(names), 5)
        dual_stack = "networking: {podSubnet: '10.244.0.0/16,fd00:1::/56', serviceSubnet: '10.96.0.0/16,fd00:2::/112'}"
        for name in names:
            with self.subTest(name):
                self.assert_refused(file_with(f"sysctls: {{{name}: 0}}", settings=dual_stack), "must be 1")
                self.assertEqual(self.validate(file_with(f"sysctls: {{{name}: 1}}", settings=dual_stack)).returncode, 0)
        without_ipv6 = "sysctls: {net.ipv6.conf.all.forwarding: 0, net.ipv6.conf.all.disable_ipv6: 1}"
        self.assertEqual(self.validate(file_with(without_ipv6)).returncode, 0)

    def test_numbers_need_no_quotes_also_for_the_schema(self):
        keys = "containerdVersion: 2\nfiles: [{path: /etc/a, content: 1, mode: 0644, owner: 1000}]\n"
        keys += "hooks: [{name: wait, when: afterReady, run: [sleep, 30], undo: true}]"
        schema = json.loads(self.run_here("config", "print", "schema").stdout)
        for text in (file_with(keys), PHASE):
            done = self.validate(text)
            self.assertEqual((done.stdout, done.stderr), ("ok\n", ""))
            for document in yaml.safe_load_all(text):
                jsonschema.validate(document, schema)

    def test_a_mode_that_a_tool_has_made_decimal_is_refused(self):
        self.assert_refused(file_with("files: [{path: /etc/a, content: a, mode: 420}]"), "decimal.*0644")
        self.assertEqual(self.validate(file_with("files: [{path: /etc/a, content: a, mode: '420'}]")).stdout, "ok\n")

    def test_a_merged_number_does_not_replace_the_value_that_overrides_it(self):
        self.assert_refused(file_with("files: [{<<: {mode: 0644}, path: /a, content: a, mode: wrong}]"), '"wrong"')

    def test_kubeadms_own_documents_still_need_the_quotes(self):
        self.assert_refused(file_with(settings="apiServer: {extraArgs: [{name: v, value: 2}]}"), "in quotes")

    def test_another_tools_name_for_the_list_is_the_only_error(self):
        for key in ("hosts", "nodes"):
            said = self.assert_refused(file_with().replace("machines:", f"{key}:"), r"did you mean machines\?")
            self.assertNotIn("no control plane", said)

    def test_an_unknown_role_is_the_only_error(self):
        said = self.assert_refused(file_with().replace("control-plane", "master"), "use control-plane or worker")
        self.assertNotIn("no control plane", said)

    def test_a_file_with_only_workers_is_refused(self):
        self.assert_refused(file_with().replace("control-plane", "worker"), "has no control plane")

    def test_a_version_without_its_patch_gets_a_release_of_that_minor_at_its_own_line(self):
        for version in ("v1.36", "1.36", "stable-1.36"):
            self.assert_refused(file_with(version=version), r"cluster.yaml:8\b.*not an exact version.*v1\.36\.\d+")

    def test_a_version_that_yaml_reads_as_a_number_gets_one_error_and_no_advice_to_quote_it(self):
        for text in (file_with(version="1.30"), f"{CLUSTER}kubernetesVersion: 1.30\n"):
            said = self.assert_refused(text, r'1 configuration fault\n.*"1.30" is not an exact version.*v1\.30\.\d+')
            self.assertNotIn("quotes", said)

    def test_every_key_with_a_version_suggests_a_release_of_the_same_minor(self):
        for text in (
            f'{CLUSTER}kubernetesVersion: "1.35"\n',
            f"{API}kind: UpgradeConfiguration\napply: {{kubernetesVersion: latest-1.35}}\n",
            file_with(version="v1.35.x"),
            file_with("intermediateVersions: [v1.35]"),
        ):
            with self.subTest(text):
                self.assert_refused(text, r"such as v1\.35\.\d+")

    def test_a_version_as_apt_writes_it_gets_a_warning_with_the_release(self):
        for version in ("1.36.8-1.1", "v1.36.8-00"):
            for text in (file_with(version=version), f"{CLUSTER}kubernetesVersion: {version}\n"):
                with self.subTest(text):
                    done = self.validate(text)
                    self.assertRegex(done.stderr, r"(?s)version of a package.*use v1\.36\.8\n")
                    self.assertEqual(done.returncode, 0)

    def test_a_pattern_for_apt_is_refused_with_a_release(self):
        for text in (file_with(version="1.36.8-*"), f"{CLUSTER}kubernetesVersion: 1.36.8-*\n"):
            self.assert_refused(text, r"such as v1\.36\.\d+")

    def test_a_pre_release_and_a_vendors_build_get_no_such_warning(self):
        for version in ("v1.36.8", "v1.37.0-rc.1", "v1.36.8-eks-1-36-4"):
            done = self.validate(f"{CLUSTER}kubernetesVersion: {version}\n")
            self.assertEqual((done.returncode, done.stderr), (0, ""))

    def test_a_missing_separator_is_named(self):
        self.assert_refused(file_with().replace("---\n", ""), "cluster.yaml:5: .*a line with --- before it")

    def test_it_refuses_what_apply_refuses_in_the_same_words(self):
        for keys in (
            "podNetwork: missing.yaml",
            "podNetwork: calico:v1.0.0",
            "files: [{path: /etc/a, source: missing}]",
            "addons: [{name: a, manifests: missing}]",
            "install: bundle missing.tar",
            "backup: {keyFile: missing.key}",
            "registries: [{name: a.example, credentials: {username: a, passwordEnv: UNSET}}]",
        ):
            with self.subTest(keys):
                said = self.assert_refused(file_with(keys), "missing|v1.0.0|UNSET")
                without_ssh = {"HOME": "/root", "PATH": "/nowhere"}
                self.assertEqual(said, self.run_here("apply", "-f", "/cluster.yaml", env=without_ssh).stderr)
                self.assertEqual(self.validate(file_with(keys), "--syntax-only").stdout, "ok\n")

    def test_a_manifest_with_another_range_than_the_clusters_is_refused(self):
        (self.root / "flannel.yaml").write_text(FLANNEL)
        text = file_with("podNetwork: flannel.yaml", settings="networking: {podSubnet: 10.50.0.0/16}")
        self.assert_refused(text, "10.244.0.0/16.*10.50.0.0/16|10.50.0.0/16.*10.244.0.0/16")

    def test_what_only_a_new_cluster_is_refused_for_is_a_warning(self):
        done = self.validate(file_with(version="v1.31.4", settings="networking: {podSubnet: 192.168.0.0/16}"))
        self.assertRegex(done.stderr, "(?s)contains the address of c.*v1.31.4 is only supported")
        self.assertEqual(done.stdout, "ok\n")

    def test_a_users_phase_is_checked_against_its_command(self):
        self.assert_refused(PHASE.replace("kubelet-start", "kubelet-strat"), r"did you mean kubelet-start\?")
        self.assert_refused(PHASE.replace("join", "status"), "runs no phases of yours")
        self.assert_refused(PHASE.replace("Phase", "phase"), "kind: Phase")

    def test_help_says_why_it_lacks_a_users_phases(self):
        (self.root / "etc/kcluster/phases.d").mkdir(parents=True)
        (self.root / "etc/kcluster/phases.d/a.yaml").write_text(PHASE.replace("kubelet-start", "nothing"))
        done = self.run_here("join", "--help")
        self.assertRegex(done.stderr, "your own phases are not listed: .*a.yaml")
        self.assertEqual(done.returncode, 0)


class CommandLine(RootTest):
    def test_a_command_of_another_place_or_tool_gets_ours(self):
        for typed, meant in (
            ("restore backup.tar --force", "etcd restore"),
            ("backup", "etcd backup"),
            ("etcd snapshot save a.db", "etcd backup"),
            ("etcd snapshot restore a.db --data-dir /a", "etcd restore"),
            ("snapshot save a.db", "etcd backup"),
            ("create cluster", "apply"),
            ("upgrade v1.37.3", "upgrade plan v1.37.3` or `kcluster upgrade apply v1.37.3"),
            ("etcd member list", "etcd members"),
            ("rollback", "upgrade rollback` or `kcluster reconfigure rollback"),
        ):
            with self.subTest(typed):
                done = self.run_here(*typed.split())
                self.assertIn(f"did you mean `kcluster {meant}`?", done.stderr)
                self.assertEqual(done.returncode, 3)

    def test_a_missing_subcommand_gets_the_list_of_them(self):
        for typed, choices in (("token", "create, list, delete, generate"), ("config images", "list, pull")):
            done = self.run_here(*typed.split())
            self.assertIn(f"kcluster {typed} needs a subcommand\n  try: add one of these: {choices}\n", done.stderr)
            self.assertEqual(done.returncode, 3)

    def test_a_missing_argument_is_described(self):
        for typed, meant in (("node remove", "NAME (node name)"), ("etcd remove-member", "MEMBER (member name or ID)")):
            done = self.run_here(*typed.split())
            self.assertIn(f"kcluster {typed} needs the argument {meant}\n", done.stderr)
            self.assertEqual(done.returncode, 3)

    def test_the_beginning_of_a_name_gets_that_name(self):
        for typed, meant in (("certs check", "check-expiration"), ("token create --print", "--print-join-command")):
            self.assertIn(f"did you mean {meant}?", self.run_here(*typed.split()).stderr)

    def test_a_machines_file_without_its_flag_gets_that_flag_and_never_force(self):
        (self.root / "cluster.yaml").write_text(file_with())
        for typed in ("reset", "etcd restore", "etcd restore a.tar", "etcd backup"):
            with self.subTest(typed):
                done = self.run_here(*typed.split(), "/cluster.yaml")
                self.assertIn("--file", done.stderr)
                self.assertNotRegex(done.stderr, r"--force|-f\b")
                self.assertEqual(done.returncode, 3)

    def test_a_machines_file_for_the_upgrade_of_one_node_gets_apply(self):
        self.assertIn("kcluster apply --file", self.run_here("upgrade", "apply", "-f", "cluster.yaml").stderr)

    def test_a_minor_version_gets_a_release_of_that_minor_and_not_the_newest(self):
        for typed in (
            "init --kubernetes-version 1.35",
            "config images list --kubernetes-version stable-1.35",
            "upgrade plan v1.35",
            "upgrade apply v1.35.x",
            "upgrade apply v1.34.3 --final-version v1.35",
        ):
            with self.subTest(typed):
                done = self.run_here(*typed.split())
                self.assertRegex(done.stderr, r"such as v1\.35\.\d+")
                self.assertEqual(done.returncode, 3)

    def test_the_version_flag_prints_the_version_and_the_build(self):
        said = self.run_here("--version").stdout
        self.assertEqual(said, self.run_here("version").stdout)
        self.assertRegex(said, r"^kcluster version v\d+\.\d+\.\d+")

    def test_generate_refuses_a_bad_list_before_it_connects(self):
        for words, says in (
            (["a@b;c"], "invalid ssh address"),
            (["--", "-oProxyCommand=x"], "invalid ssh address"),
            (["a:99999"], "invalid ssh address"),
            (["ubuntu@"], "invalid ssh address"),
            (["a", "a"], "listed twice"),
            (["--control-planes=3", "a", "b"], "invalid --control-planes"),
        ):
            with self.subTest(words):
                done = self.run_here("config", "generate", *words, env={"PATH": "/nowhere"})
                self.assertIn(says, done.stderr)
                self.assertEqual((done.returncode, done.stdout), (3, ""))

    def test_every_command_that_changes_the_machines_of_a_file_takes_yes(self):
        flags = {" ".join(words): flags_in(told) for words, told in commands([]) if "phase" not in words}
        changing = [name for name in flags if "--allow-downgrade" in flags[name]]
        self.assertGreater(len(changing), 10)
        self.assertEqual([name for name in (*changing, "exec") if "--yes" not in flags[name]], [])

    def test_no_message_says_f_where_that_can_mean_force(self):
        short = re.compile(r"\b(reset|etcd restore)( --[a-z-]+)* \[?-f\b")
        sources = [path for top in ("src", "phases", "preflight") for path in (ROOT / top).rglob("*.cpp")]
        lines = [text for path in sources for text in re.findall('".*"', path.read_text())]
        self.assertEqual([line for line in lines if short.search(line) and "--force" not in line], [])
