"""docs/guides/from-kubeadm.md: a lived-in cluster of the oldest version, edited by hand, with expired certificates."""

import json
import re

from kclab.cluster import configured
from kclab.parts.chosen import CURRENT
from kclab.parts.versions import CONTAINERD, ENDED, FIRST_CLUSTER, PATH
from kclab.settings import CACHE, CONTROL
from kclab.shell import wait
from live.changes import kcluster, result, sh
from live.clusters import own_lab
from live.ended import count_of_ended, make_short_lived
from live.guide import Guide
from live.old_site import OldSite
from live.tenants import WORKERS, Tenants
from live.traffic import assert_no_failure
from servers import repository

KUBELETS = (ENDED[3], FIRST_CLUSTER, CURRENT)
GATE = "PodLifecycleSleepAction"  # the tenants need it on v1.29, and v1.37 no longer has it
FLAG = "--cloud-provider=external"  # which the API server loses in v1.33
DNS_EDITS = {
    "hostAliases": [{"ip": "192.168.1.9", "hostnames": ["printer"]}],
    "dnsConfig": {"options": [{"name": "ndots", "value": "2"}]},
    "containers": [
        {
            "name": "coredns",
            "ports": [{"name": "debug", "containerPort": 6053}],
            "livenessProbe": {"timeoutSeconds": 9},
            "resources": {"limits": None},
        }
    ],
}
MIRROR = """[plugins."io.containerd.grpc.v1.cri".registry.mirrors."images.example"]
  endpoint = ["https://registry.k8s.io"]
"""
# At each stop, that version's kubeadm says what it would change in the manifests.
ASK_KUBEADM = """apiVersion: kcluster.dev/v1alpha1
kind: Phase
name: ask-kubeadm
command: [upgrade apply]
after: post-upgrade
run: |
  version=$(grep -o '"kubernetesVersion":"[^"]*' | cut -d '"' -f 4)
  /root/kubeadm-$version upgrade diff $version >/root/diff-$version
"""


class FromKubeadm(Guide):
    maxDiff = None

    def dns_pod(self):
        (dns,) = self.site.first.objects("deployments", "-n", "kube-system")
        return dns["spec"]["template"]["spec"]

    def dns_ports(self):
        return [port["name"] for port in self.dns_pod()["containers"][0]["ports"]]

    def edit_by_hand(self):
        control, worker, _ = self.site.nodes
        self.site.add_flags("kube-apiserver", f"--feature-gates={GATE}=true", FLAG)
        self.site.add_flags("kube-scheduler", "--v=2")
        for node in self.site.nodes:
            own = "maxPods: 250" if node is worker else ""
            sh(
                node,
                f"printf 'failCgroupV1: false\nfeatureGates: {{{GATE}: true}}\n{own}\n' >>/var/lib/kubelet/config.yaml",
            )
            sh(node, "systemctl restart kubelet")
        worker.exec(["tee", "-a", "/etc/containerd/config.toml"], MIRROR.encode()).check()
        patch = json.dumps({"spec": {"template": {"spec": DNS_EDITS}}})
        self.site.cluster.kubectl("-n", "kube-system", "patch", "deployment/coredns", "-p", patch).check()
        self.edited_ports = self.dns_ports()
        self.assertIn("debug", self.edited_ports)
        control.push(ASK_KUBEADM.encode(), "/etc/kcluster/phases.d/kubeadm.yaml")
        for version in PATH:
            control.push(CACHE / f"bin/kubernetes-{version}/kubeadm", f"/root/kubeadm-{version}", "0755")
        self.site.cluster.wait_settled()

    def publish(self):
        """The repositories of ended minors have a key that has expired."""
        internet = self.site.internet
        internet.publish_packages(*KUBELETS)
        self.site.publish_containerd()
        for minor in (version.rpartition(".")[0] for version in PATH):
            key = internet.key.expired if minor < "v1.35" else internet.key.current
            internet.publish(f"https://{repository.KUBERNETES.format(minor=minor)}/Release.key", key)

    def fit_file_to_lab(self):
        site = self.site
        site.text = site.laptop.read("cluster.yaml").decode()
        self.assertIn(f"kubernetesVersion: {CURRENT}", site.text)
        site.aim_at(CURRENT)
        site.add_line("Machines", 'containerdVersion: "2"')
        site.laptop.push(site.text.encode(), "cluster.yaml")

    def assert_edits_have_stayed(self):
        control, worker, other = self.site.nodes
        self.assertIn("--v=2", sh(control, "pgrep -a kube-scheduler"))
        capacities = {each["metadata"]["name"]: each["status"]["capacity"] for each in self.site.first.objects("nodes")}
        self.assertEqual((capacities[worker.name]["pods"], capacities[other.name]["pods"]), ("250", "110"))
        pod = self.dns_pod()
        (container,) = pod["containers"]
        self.assertEqual((pod["hostAliases"], pod["dnsConfig"]), (DNS_EDITS["hostAliases"], DNS_EDITS["dnsConfig"]))
        self.assertEqual(self.dns_ports(), [*self.edited_ports, "liveness-probe", "readiness-probe"])
        probe = container["livenessProbe"]
        self.assertEqual((probe["timeoutSeconds"], probe["httpGet"]["port"]), (9, "liveness-probe"))
        self.assertEqual(list(container["resources"]), ["requests"])
        kcluster(worker, "config", "images", "pull", "--image=images.example/pause:3.9").check()

    def assert_only_the_edits_differed_from_kubeadm(self):
        for version in PATH:
            diff = sh(self.site.nodes[0], f"cat /root/diff-{version}")
            ours, theirs = (set(re.findall(rf"(?m)^[{sign}] +(.*)", diff)) for sign in "-+")  # in any order
            edits = {"- --v=2", *([f"- --feature-gates={GATE}=true"] if version != CURRENT else [])}
            edits |= {f"- {FLAG}"} if version < "v1.33" else set()
            self.assertEqual((ours ^ theirs) - {"creationTimestamp: null"}, edits, version)

    def test_the_guide(self):
        self.site = site = OldSite(self.addClassCleanup, own_lab(type(self), "guideadm"), (CONTROL, *WORKERS))
        self.prepare_reader()
        self.open("from-kubeadm.md")
        control = site.nodes[0]
        self.edit_by_hand()
        tenants = Tenants(site.cluster, site.nodes, site.named("worker"), start=3, has_policies=False)
        trial, *first, last, leaving = self.unread
        self.follow(trial)
        make_short_lived(control, configured(control, ENDED[0]))
        self.publish()
        wait("the end of every certificate", 180, lambda: count_of_ended(control) >= 10, 1)

        for title in first:
            self.follow(title)
            site.cluster.wait_settled()
        self.fit_file_to_lab()
        with tenants.clients(
            site.nodes[-1], {"application": tenants.application(), "DNS": ("dns", "10.96.0.10:53")}
        ) as seen:
            plan, _ = self.follow(last)

        assert_no_failure(seen, "application", "DNS")
        self.assertEqual(site.versions() | site.server_versions(), {CURRENT})
        self.assertEqual(site.versions("containerRuntimeVersion"), {f"containerd://{CONTAINERD}"})
        self.assertEqual(len(re.findall(rf"{WORKERS[0]} +drain", "\n".join(plan))), len(KUBELETS))
        self.assertRegex(" ".join(plan), f"does not keep kubelet featureGates.{GATE}")
        self.assertRegex(" ".join(plan), "does not keep kube-apiserver --cloud-provider")
        tenants.assert_data_is_mounted()
        self.assert_edits_have_stayed()
        self.assert_only_the_edits_differed_from_kubeadm()
        first_backup = sh(control, "ls /var/lib/kcluster/upgrade/before-*.tar").split()[0]
        self.assertIn(ENDED[0], json.dumps(result(control, "etcd", "verify", first_backup)))
        self.assertEqual(site.apply("--dry-run"), [])
        self.follow(leaving)
