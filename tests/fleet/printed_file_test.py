"""The printed file has the cluster's runtime, and its comments name what it cannot express."""

import json

from fleet import inherited_test
from fleet.simulation import small_fleet
from fleet.upgrade_path_test import set_runtime

MANIFESTS = "/etc/kubernetes/manifests"
SERVER, ETCD = f"{MANIFESTS}/kube-apiserver.yaml", f"{MANIFESTS}/etcd.yaml"
FLAGS = "/var/lib/kubelet/kubeadm-flags.env"
SOCKET = "kubeadm.alpha.kubernetes.io/cri-socket"
CONTAINERD = """version = 2
imports = ["conf.d/*.toml"]
[plugins."io.containerd.grpc.v1.cri".registry]
  config_path = "/etc/containerd/certs.d:/opt/hosts"
[plugins."io.containerd.grpc.v1.cri".registry.configs."private.test".auth]
  password = "hunter2"
"""
MIRRORS = """[plugins."io.containerd.grpc.v1.cri".registry.mirrors."quay.io"]
  endpoint = [
    "https://ana:hunter2@old.test",  # "https://comment.test"
  ]
"""
HOSTS = """[host."https://mirror.test"]
[host."https://mirror.test".header]
  authorization = "Basic hunter2"
"""


class PrintedFile(inherited_test.Inherited):
    start = staticmethod(lambda: small_fleet(has_defaults=False))

    def set_socket(self, socket):
        self.fleet.write("c1", "/etc/default/kubelet", f"KUBELET_EXTRA_ARGS=--container-runtime-endpoint={socket}\n")

    def assert_named(self, *parts):
        text = self.assert_printed("not in this file", lacks="hunter2")
        comments = self.printed()[0]
        self.assertEqual([part for part in parts if part not in comments], [], comments)
        self.assertNotRegex(comments, "hunter2|comment.test|could not be checked")
        return text

    def test_the_runtime_that_all_nodes_have(self):
        self.assert_printed("^$", has="runtime: containerd")
        set_runtime(self.fleet, "cri-o://1.35.1")
        self.set_socket("unix:///run/crio/crio.sock")
        self.fleet.wait(60)
        self.assert_printed("^$", has="runtime: cri-o")

    def test_mixed_runtimes_are_named(self):
        self.fleet.request(do="runtime", on="w2", version="cri-o://1.35.1")
        self.fleet.wait(60)
        self.assert_printed(r"different runtimes \(containerd on c1, w1; cri-o on w2\)", lacks="runtime:")

    def test_a_socket_at_another_path_is_printed_unless_a_node_has_a_different_one(self):
        self.set_socket("unix:///data/containerd.sock")
        self.assert_printed("does not install", has="criSocket: unix:///data/containerd.sock", lacks="runtime:")
        self.fleet.api("/api/v1/nodes/w1", "PATCH", {"metadata": {"annotations": {SOCKET: "unix:///other.sock"}}})
        self.assert_printed("containerd at unix:///other.sock on w1", lacks="runtime:|criSocket")

    def test_containerds_registries_are_named_without_their_passwords(self):
        self.fleet.write("c1", "/etc/containerd/config.toml", CONTAINERD)
        self.fleet.write("c1", "/etc/containerd/conf.d/mirrors.toml", MIRRORS)
        self.fleet.write("c1", "/etc/containerd/certs.d/docker.io/hosts.toml", HOSTS)
        self.fleet.write("c1", "/opt/hosts/own.test/ca.crt", "")
        self.assert_named(
            "config.toml: private.test\n",
            "mirrors.toml: quay.io, https://old.test\n",
            "docker.io/hosts.toml: https://mirror.test\n",
            "/opt/hosts/own.test/ca.crt\n",
        )

    def test_so_are_those_of_cri_o_but_not_what_apply_wrote(self):
        set_runtime(self.fleet, "cri-o://1.35.1")
        self.set_socket("unix:///run/crio/crio.sock")
        mirror = '[[registry]]\nlocation = "docker.io"\n[[registry.mirror]]\nlocation = "mirror.test/hub"\n'
        self.fleet.write("c1", "/etc/containers/registries.conf.d/90.conf", "# Written by kcluster apply.\n" + mirror)
        self.assert_printed("^$")
        self.fleet.write("c1", "/etc/containers/registries.conf", mirror)
        self.assert_named("registries.conf: docker.io, mirror.test/hub\n")

    def test_edits_of_manifests_are_named_and_outlast_a_change_of_their_components(self):
        issuer, oidc = "--service-account-issuer=https://10.0.1.1:6443", "--oidc-issuer-url=https://10.0.1.1:32000"
        metrics = "--listen-metrics-urls=http://127.0.0.1:2381,http://10.0.1.1:2381"
        login = json.dumps({"name": "login", "image": "login:1", "args": ["hunter2"]})
        self.edit(["c1"], SERVER, r"--service-account-issuer=\S+", f"{issuer}\n    - {oidc}\n    - --oidc-client-id=k")
        self.edit(
            ["c1"], SERVER, "\n  hostNetwork:", f"\n  - {login}\n  hostAliases: [{{ip: 10.9.9.9}}]\n  hostNetwork:"
        )
        self.edit(["c1"], ETCD, r"--listen-metrics-urls=\S+", metrics)
        self.edit(["c1"], ETCD, r"/etcd:\S+", "/etcd:3.6.99-0")
        text = self.assert_named(issuer, oidc, metrics, "oidc-client-id", "login", "hostAliases", "etcd:3.6.99-0")
        self.assertNotIn("oidc", text)

        flags = "{extraArgs: [{name: %s, value: '%s'}]}"
        changes = f"apiServer: {flags % ('v', 2)}\netcd: {{local: {flags % ('log-level', 'warn')}}}\n"
        self.apply(text.replace("kind: ClusterConfiguration\n", "kind: ClusterConfiguration\n" + changes)).check()
        manifests = self.fleet.read("c1", SERVER) + self.fleet.read("c1", ETCD)
        kept = (issuer, oidc, metrics, "--oidc-client-id=k", "login:1", "10.9.9.9", "3.6.99-0", "--v=2", "level=warn")
        self.assertEqual([each for each in kept if each not in manifests], [])

    def test_static_pods_and_the_kubelets_flags_are_named(self):
        pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "kube-vip"}}
        pod["spec"] = {"containers": [{"name": "kube-vip", "image": "kube-vip:1"}]}
        self.fleet.write("c1", f"{MANIFESTS}/kube-vip.yaml", json.dumps(pod))
        self.edit(["c1"], FLAGS, '="', '="--max-pods=200 ')
        drop_in = "/etc/systemd/system/kubelet.service.d/20-own.conf"
        self.fleet.write("c1", drop_in, '[Service]\nExecStartPre=rm --force /x\nEnvironment="A=--config-dir /etc/k"\n')
        self.assert_named("kube-vip.yaml", f"kubelet's --max-pods in {FLAGS}", f"kubelet's --config-dir in {drop_in}")

    def test_so_is_the_line_of_etc_hosts_that_resolves_the_endpoint(self):
        self.store("controlPlaneEndpoint", "k8scp:6443")
        self.set_proxy_server("k8scp:6443")
        self.fleet.write("c1", "/etc/hosts", "# 10.0.0.9 k8scp\n10.0.1.1\tc1 K8scp\n10.0.0.8 k8scp.test\n")
        self.assertRegex(self.printed()[0], r'\A.*\n.*the line "10.0.1.1 k8scp" in /etc/hosts.*\n\Z')

    def test_a_node_without_an_address_of_its_own_is_named(self):
        self.fleet.report("w2", {"status": {"addresses": [{"type": "InternalIP", "address": "10.0.1.2"}]}})
        self.fleet.wait(60)
        self.assertIn("w2 has no address of its own", self.printed()[0])
