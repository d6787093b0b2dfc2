"""The keys that set up machines and add-ons, the examples, and the JSON Schema; without machines."""

import json
from pathlib import Path

import jsonschema
import yaml

from cli.root import CLUSTER, RootTest

EXAMPLES = sorted((Path(__file__).parents[2] / "examples").glob("*.yaml"))
MACHINES = """apiVersion: kcluster.dev/v1alpha1
kind: Machines
machines:
- {name: c, address: 192.168.1.20, role: control-plane, ssh: {host: 127.0.0.1, port: 1}}
"""
LOGIN = "credentials: {username: u, passwordEnv: NOT_SET_ANYWHERE}"
FAULTS = (
    ("- {name: w, address: 192.168.1.21/24, role: worker}", "write the address alone: 192.168.1.21"),
    ("- {name: w, address: 192.168.1.21, role: worker, taints: ['a=b:NoSchedul']}", "machines[1].taints[0]"),
    ("registries: [{name: 'https://docker.io'}]", 'invalid registry "https://docker.io"'),
    ("registries: [{name: docker.io}, {name: docker.io}]", "name each registry once"),
    ("registries: [{name: docker.io, mirrors: [{url: m.example.com}]}]", "use one such as https://"),
    ("registries: [{name: docker.io, mirrors: ['https://m']}]", "expected a mapping, found a string"),
    ("registries: [{name: r, credentials: {username: u, password: hunter2}}]", "passwordFile"),
    ("registries: [{name: r, mirrors: [{url: 'https://u:hunter2@m'}]}]", "contains a user name or password"),
    ("registries: [{name: r, caFile: a}, {name: s, mirrors: [{url: 'https://r/x', caFile: b}]}]", "same host"),
    ("registries: [{name: r, testImage: busybox}]", "use its full name: r/NAME:TAG"),
    ("proxy: {http: 'http://u:hunter2@p:3128'}", "contains a user name or password"),
    ("proxy: {http: 'http://p'}", "use a host and a port"),
    ("proxy: {http: 'http://p:1', noProxy: \"a'b\"}", "invalid exception"),
    ("files: [{path: etc/a, content: a}]", "absolute path"),
    ("files: [{path: /etc/a/../kubernetes/pki/ca.key, content: a}]", "absolute path"),
    ("files: [{path: /etc/kubernetes/pki/ca.key, content: a}]", "written by kcluster itself"),
    ("files: [{path: /etc/a}]", "exactly one of source and content"),
    ("files: [{path: /etc/a, content: a, mode: 0688}]", "use three octal digits"),
    ("files: [{path: /etc/a, content: a, mode: '4755'}]", 'invalid mode "4755"'),
    ("files: [{path: /etc/a, content: a, machines: d}]", 'there is no machine "d"'),
    ("files: [{path: /etc/a, content: a}, {path: /etc/a, content: b, role: control-plane}]", "c already gets /etc/a"),
    ('files: [{path: "/etc/a\\nb", content: a}]', "contains a line break"),
    ("kubelet: [{settings: {systemReserved: {memory: 1GB}}}]", 'invalid quantity "1GB" for memory'),
    ("kubelet: [{settings: {maxPod: 3}}]", "did you mean maxPods?"),
    ("addons: [{name: a}]", "exactly one of manifests and chart"),
    ("addons: [traefik]", "only metrics-server, local-path and metallb need neither"),
    ("addons: [metallb]", "metallb needs addresses"),
    ("addons: [{name: metallb, addresses: 192.168.1.250-192.168.1.240}]", "invalid range"),
    ("addons: [{name: metallb, addresses: 192.168.1.16/28}]", "contains the address of c"),
    (
        "endpoint: {virtualIP: 192.168.1.245}\naddons: [{name: metallb, addresses: 192.168.1.240-192.168.1.250}]",
        "contains the virtual IP",
    ),
    ("addons: [{name: local-path, addresses: 192.168.1.240}]", "is only for metallb"),
    ("addons: [{name: local-path, keepDeletedVolumes: 1w}]", "such as 7d or 36h"),
    ("addons: [{name: local-path, keepDeletedVolumes: 0d}]", "or none"),
    ("addons: [{name: local-path, manifests: a.yaml, keepDeletedVolumes: 3d}]", "is only for local-path"),
    ("addons: [{name: metrics-server, version: '1'}]", "is not for an add-on that is chosen by its name"),
    ("addons: [{name: a, chart: cilium/cilium}]", "add the chart's version"),
    ("addons: [{name: a, manifests: 'http://example.com/a.yaml'}]", "is not an https URL"),
    ("addons: [{name: a, manifests: a.yaml, values: {a: 1}}]", "is only for a chart"),
    ("addons: [{name: a, chart: a, version: '1', repository: 'https://u:hunter2@r/'}]", "helm repo add"),
    ("podNetwork: bridge\ntunnelChecksumOffload: false", "is only for `podNetwork: vxlan`"),
    ("podNetwork: flannel\nnetworkPolicies: true", "is only for `podNetwork: bridge` or `vxlan`"),
    ("podNetwork: bridge\naddons: [{name: a, chart: ./a, podNetwork: true}]", "already has a pod network"),
)


def file_with(keys, settings=""):
    return f"{MACHINES}{keys}\n---\n{CLUSTER}kubernetesVersion: v1.37.3\n{settings}"


class MachineSetup(RootTest):
    def validate(self, text):
        return self.run_here("config", "validate", "--syntax-only", "--config=-", input=text)

    def schema_faults(self, text):
        schema = json.loads(self.run_here("config", "print", "schema").stdout)
        jsonschema.Draft7Validator.check_schema(schema)
        validator = jsonschema.Draft7Validator(schema)
        return [fault.message for document in yaml.safe_load_all(text) for fault in validator.iter_errors(document)]

    def test_the_examples_and_the_printed_defaults_are_valid_also_for_the_schema(self):
        self.assertEqual(len(EXAMPLES), 7)
        printed = [self.run_here("config", "print", f"{each}-defaults").stdout for each in ("machines", "init", "join")]
        for text in (path.read_text() for path in EXAMPLES):
            done = self.validate(text)
            self.assertEqual((done.stdout, done.stderr), ("ok\n", ""), text)
            printed.append(text)
        for text in printed:
            self.assertEqual(self.schema_faults(text), [], text)

    def test_the_schema_finds_an_unknown_key_and_a_wrong_type(self):
        self.assertEqual(len(self.schema_faults(file_with("registry: []", "networking: {podSubnet: 7}"))), 2)

    def test_each_fault_is_named_with_its_line_and_no_password(self):
        for keys, says in FAULTS:
            with self.subTest(keys):
                done = self.validate(file_with(keys))
                self.assertIn(says, done.stderr)
                self.assertRegex(done.stderr, r":[56]\b")
                self.assertNotRegex(done.stderr, "hunter2|remove the quotes")
                self.assertEqual(done.returncode, 3)

    def test_a_machine_that_is_only_an_address_gets_one_error(self):
        done = self.validate(file_with("- 192.168.1.21"))
        self.assertIn("1 configuration fault", done.stderr)
        self.assertIn("write it as {name: NAME, address: IP", done.stderr)

    def test_values_that_the_kubelet_refuses_are_warnings(self):
        kubelet = "---\napiVersion: kubelet.config.k8s.io/v1beta1\nkind: KubeletConfiguration\n"
        done = self.validate(file_with("", kubelet + "maxPods: -5\ncgroupDriver: SYSTEMD\n"))
        self.assertRegex(done.stderr, "maxPods: the kubelet does not start")
        self.assertIn('invalid cgroup driver "SYSTEMD"', done.stderr)
        self.assertEqual(done.returncode, 0)

    def test_a_ca_beside_the_clusters_is_valid_and_an_entry_for_no_machine_is_a_warning(self):
        keys = "files: [{path: /etc/kubernetes/pki/apiserver-oidc-ca.crt, content: a, labels: {only: on-the-node}}]"
        done = self.validate(file_with(keys))
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn("matches no machine", done.stderr)

    def test_what_the_file_refers_to_is_missed_before_any_machine_is_asked(self):
        (self.root / "kustomized").mkdir()
        (self.root / "kustomized/kustomization.yaml").touch()
        with (self.root / "huge").open("wb") as huge:
            huge.truncate(1 << 40)
        flag = "apiServer: {extraArgs: [{name: audit-policy-file, value: /etc/a}]}"
        for keys, says in (
            (f"registries: [{{name: r, {LOGIN}}}]", "NOT_SET_ANYWHERE of passwordEnv is not set"),
            ("registries: [{name: r, caFile: /none.crt}]", "the caFile /none.crt does not exist"),
            ("files: [{path: /etc/b, source: /kustomized}]", "the source /kustomized is a directory"),
            ("files: [{path: /etc/b, source: /huge}]", "the source /huge is larger than 8 MiB"),
            ("files: [{path: /etc/a, content: a, role: worker}]", "which `files` does not give to c"),
            ("addons: [{name: a, manifests: /none.yaml}]", "the manifest /none.yaml does not exist"),
            ("addons: [{name: a, manifests: /kustomized}]", "kubectl kustomize"),
        ):
            with self.subTest(keys):
                done = self.run_here("apply", "--file=-", "--dry-run", input=file_with(keys, flag))
                self.assertIn(says, done.stderr)
                self.assertEqual(done.returncode, 3)
