"""A cluster of the real kubeadm that people have edited for years, while its ConfigMaps went stale."""

import json
import re
import unittest

from kclab.parts.versions import CONTAINERD, ENDED, PREBUILT, STEPS_OF_ETCD_3_5
from kclab.settings import CONTROL
from kclab.shell import wait
from live.changes import kcluster, sh
from live.clusters import own_lab
from live.old_site import OldSite
from live.protected_site import FROM_FILE
from live.tenants import WORKERS

OLD = ENDED[-1]
NEXT, LAST = PREBUILT
SYSTEM = ("-n", "kube-system")
KUBELET = "/var/lib/kubelet/config.yaml"
ANONYMOUS = ("-n", "kube-public", "rolebinding/kubeadm:bootstrap-signer-clusterinfo")
OWN_DNS = """    template IN A corp.example {
       answer "{{ .Name }} 60 IN A 192.168.1.9"
    }
    rewrite name api.corp kubernetes.default.svc.cluster.local
    header {
       response set ra
    }
    forward . 192.168.1.53"""
PROBE = {"containers": [{"name": "coredns", "livenessProbe": {"httpGet": {"port": 8181, "path": "/ready"}}}]}
STATIC_POD = """apiVersion: v1
kind: Pod
metadata: {name: mine}
spec: {imagePullSecrets: [{name: login}], containers: [{name: mine, image: registry.k8s.io/pause:3.10}]}
"""


class Inherited(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        etcd_step = STEPS_OF_ETCD_3_5[-1:]
        lab = own_lab(cls, "liveheir")
        cls.site = site = OldSite(cls.addClassCleanup, lab, [CONTROL, WORKERS[0]], OLD, path=PREBUILT, etcds=etcd_step)
        cls.control, cls.worker = site.nodes
        cls.kubectl = site.cluster.kubectl
        site.internet.publish_packages(NEXT)
        stale = "controlPlaneEndpoint: gone.example:8443\nscheduler: {extraArgs: [{name: v, value: '9'}]}"
        cls.edit_map("kubeadm-config", "ClusterConfiguration", "scheduler: {}", stale)
        cls.edit_map("kubelet-config", "kubelet", "cgroupDriver: systemd", "cgroupDriver: cgroupfs\nmaxPods: 20")
        cls.edit_map("coredns", "Corefile", "    forward . /etc/resolv.conf", OWN_DNS)
        patch = json.dumps({"spec": {"template": {"spec": PROBE}}})
        cls.kubectl(*SYSTEM, "patch", "deployment/coredns", "-p", patch).check()
        cls.kubectl(*SYSTEM, "rollout", "status", "deployment/coredns").check()
        cls.kubectl("delete", *ANONYMOUS).check()
        sh(cls.worker, f"echo 'podPidsLimit: 4000' >>{KUBELET}; systemctl restart kubelet")
        site.add_flags("kube-controller-manager", "--v=2")
        site.cluster.wait_settled()
        site.describe()

    @classmethod
    def stored(cls, name):
        return json.loads(cls.kubectl(*SYSTEM, "get", "configmap", name, "-o", "json").check().out)["data"]

    @classmethod
    def edit_map(cls, name, key, old, new):
        text = cls.stored(name)[key]
        assert old in text, text
        patch = json.dumps({"data": {key: text.replace(old, new)}})
        cls.kubectl(*SYSTEM, "patch", "configmap", name, "-p", patch).check()

    def settings(self):
        """What neither version changes."""
        kubelets = [re.sub("containerRuntimeEndpoint.*", "", sh(node, f"sort {KUBELET}")) for node in self.site.nodes]
        servers = [sh(node, "grep server: /etc/kubernetes/kubelet.conf") for node in self.site.nodes]
        flags = [sh(self.control, f"pgrep -af ^kube-{name}").split()[1:] for name in ("scheduler", "controller")]
        return kubelets, servers, flags, [self.stored(name) for name in ("coredns", "kube-proxy", "kubelet-config")]

    def test_1_a_trial_and_the_printed_file_change_nothing(self):
        self.assertIn("gone.example", self.site.text)  # in the note on what is stale
        self.assertEqual([step for step in self.site.apply("--dry-run") if "kcluster" not in step], [])
        self.site.drive("etcd", "status", *FROM_FILE)
        self.assertIn("--v=2", self.site.run("config", "diff", *FROM_FILE).out)
        self.assertIn("kept on this node", self.site.run("upgrade", "plan", NEXT, *FROM_FILE).out)

    def test_2_what_the_new_kubelet_would_refuse_is_named_before_the_first_step(self):
        self.site.text = re.sub(r"(?m)^kubernetesVersion: .*", f"kubernetesVersion: {NEXT}", self.site.text)
        drop_in, pod = "/etc/systemd/system/kubelet.service.d/gate.conf", "/etc/kubernetes/manifests/mine.yaml"
        self.addCleanup(sh, self.worker, f"rm {drop_in} {pod}; systemctl daemon-reload")
        self.worker.push(b"[Service]\nEnvironment=KUBELET_EXTRA_ARGS=--feature-gates=AppArmor=true\n", drop_in)
        self.worker.push(STATIC_POD.encode(), pod)
        refusal = self.site.refused("--dry-run")
        self.assertIn("AppArmor", refusal)
        self.assertIn("mine.yaml", refusal)

    def test_3_the_upgrade_changes_only_what_the_version_changes(self):
        before = self.settings()
        tried = self.site.run("upgrade", "plan", NEXT, "--try", *FROM_FILE).check()
        self.assertIn(f"on a copy, {NEXT} has started", tried.out)
        self.site.publish_containerd()
        self.site.add_line("Machines", 'containerdVersion: "2"')
        self.assertRegex(
            self.site.run("apply", *FROM_FILE, "--dry-run").check().err,
            r"(?s)keeps\s+coredns\s+livenessProbe.httpGet.port\s+8181",
        )
        self.site.apply("--skip-check")
        self.assertEqual(self.site.versions() | self.site.server_versions(), {NEXT})
        self.assertEqual(self.site.versions("containerRuntimeVersion"), {f"containerd://{CONTAINERD}"})
        self.assertEqual(self.settings(), before)
        self.assertFalse(self.kubectl("get", *ANONYMOUS).ok)
        ports = "jsonpath={..livenessProbe.httpGet.port} {..readinessProbe.httpGet.port}"
        dns = self.kubectl(*SYSTEM, "get", "deployment/coredns", "-o", ports).check().out
        self.assertEqual(dns.split(), ["8181", "readiness-probe"])
        self.site.await_health()
        self.assertEqual(self.site.cluster.resolve("printer.corp.example"), ["192.168.1.9"])
        self.assertEqual(self.site.cluster.resolve("api.corp"), ["10.96.0.1"])
        self.assertEqual(self.site.apply("--dry-run"), [])

    def test_4_the_phase_alone_still_brings_the_configmap_to_a_node(self):
        for node in self.site.nodes:
            kcluster(node, "upgrade", "node", "phase", "kubelet-config").check()
            self.assertEqual(sh(node, f"grep -hE 'cgroupDriver|maxPods' {KUBELET}").split()[1::2], ["systemd", "20"])

    def test_5_a_kube_proxy_that_was_removed_stays_away(self):
        self.kubectl(*SYSTEM, "delete", "daemonset/kube-proxy", "configmap/kube-proxy").check()
        wait("its end", 60, lambda: not self.control.exec(["pgrep", "kube-proxy"]).ok, 1)
        ignore = "--ignore-preflight-errors=SystemVerification"
        told = kcluster(self.control, "upgrade", "apply", LAST, "--yes", ignore).check().err
        self.assertIn("kube-proxy: it is not installed", told)
        self.assertEqual(self.site.server_versions(), {LAST})
        self.assertNotIn("kube-proxy", self.kubectl(*SYSTEM, "get", "daemonsets,configmaps").check().out)
        self.assertNotIn(f"kube-proxy:{LAST}", sh(self.control, "ctr -n k8s.io images ls -q"))
