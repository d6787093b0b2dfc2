"""The inherited cluster, with the edits that people make to a control plane, loses that machine."""

import json

from kclab.cluster import configured
from kclab.parts.versions import ETCD_OF, PREBUILT
from kclab.settings import CONTROL
from kclab.shell import wait
from live.changes import kcluster, result, sh
from live.clusters import own_lab
from live.inherited_test import OLD, SYSTEM
from live.lost_control_plane import BACKUP, BY_HAND, MANIFESTS, WITH_FILE, LostControlPlane
from live.old_site import OldSite
from live.ssh_site import VIRTUAL_IP
from live.tenants import WORKERS

ADDRESS = "192.168.1.20"
ISSUER = "--service-account-issuer=https://{}:8443"
PAUSE = "registry.k8s.io/pause:3.10"
HOST_PROGRAMS = ("/usr", "/bin", "/sbin", "/lib", "/lib64")
# The lab has no kube-vip. Like that, this pod holds the endpoint's address and mounts one file.
VIP_POD = {
    "apiVersion": "v1",
    "kind": "Pod",
    "metadata": {"name": "vip", "namespace": "kube-system"},
    "spec": {
        "hostNetwork": True,
        "containers": [
            {
                "name": "vip",
                "image": PAUSE,
                "command": ["/bin/sh", "/vip.sh"],
                "securityContext": {"capabilities": {"add": ["NET_ADMIN"]}},
                "volumeMounts": [
                    {"name": "script", "mountPath": "/vip.sh"},
                    *({"name": path[1:], "mountPath": path, "readOnly": True} for path in HOST_PROGRAMS),
                ],
            }
        ],
        "volumes": [
            {"name": "script", "hostPath": {"path": "/opt/vip/vip.sh", "type": "File"}},
            *({"name": path[1:], "hostPath": {"path": path}} for path in HOST_PROGRAMS),
        ],
    },
}
FILES = {
    "/srv/admission/admission.yaml": "apiVersion: apiserver.config.k8s.io/v1\nkind: AdmissionConfiguration\n"
    "plugins: [{name: EventRateLimit, path: limits.yaml}]",
    "/srv/admission/limits.yaml": "apiVersion: eventratelimit.admission.k8s.io/v1alpha1\nkind: Configuration\n"
    "limits: [{type: Server, qps: 500, burst: 1000}]",
    "/etc/default/kubelet": "KUBELET_EXTRA_ARGS=--allowed-unsafe-sysctls=net.core.somaxconn",
    "/etc/systemd/system/kubelet.service.d/20-site.conf": "[Service]\nEnvironment="
    '"KUBELET_CONFIG_ARGS=--config=/var/lib/kubelet/config.yaml --config-dir=/etc/kubelet.d"',
    "/etc/kubelet.d/10-pids.conf": "apiVersion: kubelet.config.k8s.io/v1beta1\nkind: KubeletConfiguration\n"
    "podPidsLimit: 3000",
    "/etc/systemd/system/containerd.service.d/proxy.conf": "[Service]\nEnvironment=NO_PROXY=.corp",
    "/etc/containerd/certs.d/mirrored.example/hosts.toml": '[host."https://registry.k8s.io"]',
}
EDITS = f"""cd /etc/kubernetes
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=api.corp -keyout pki/sni.key -out pki/sni.crt
sed -i 's/^KUBELET_KUBEADM_ARGS="/&--max-pods=200 /' /var/lib/kubelet/kubeadm-flags.env
sed -i 's,\\(--listen-metrics-urls=.*\\),\\1\\,http://{ADDRESS}:2381,; s,/etcd:.*,/etcd:{ETCD_OF[PREBUILT[1]]}-0,' \
  manifests/etcd.yaml
sed -i 's,config_path = "",config_path = "/etc/containerd/certs.d",' /etc/containerd/config.toml
systemctl daemon-reload; systemctl restart containerd kubelet"""
SERVER_FLAGS = [
    f"--oidc-issuer-url=https://{ADDRESS}:30443",
    "--oidc-client-id=kubernetes",
    "--tls-sni-cert-key=/etc/kubernetes/pki/sni.crt,/etc/kubernetes/pki/sni.key",
    "--admission-control-config-file=/etc/admission/admission.yaml",
    "--enable-admission-plugins=EventRateLimit",
]


class EditedSite(OldSite):
    """Only /etc/hosts resolves its endpoint, its port is 8443, its first node is not called like its host, and
    its pod range contains the Services' range, as Cilium's does."""

    def configuration(self, version):
        first = self.nodes[0]
        for node in self.nodes:
            sh(node, f"echo {VIRTUAL_IP} k8scp >>/etc/hosts")
        sh(first, "hostname rack7; echo 127.0.1.1 rack7 >>/etc/hosts")
        first.push(f"ip address replace {VIRTUAL_IP}/32 dev eth0; exec sleep infinity".encode(), "/opt/vip/vip.sh")
        first.push(json.dumps(VIP_POD).encode(), f"{MANIFESTS}/vip.yaml")
        text = configured(first, version, endpoint="k8scp:8443").decode().replace("10.244.0.0/16", "10.0.0.0/8")
        text = text.replace("localAPIEndpoint:", "localAPIEndpoint:\n  bindPort: 8443")
        return text.replace("nodeRegistration:", f"nodeRegistration:\n  name: {first.name}")


def edit_api_server(pod):
    spec, server = pod["spec"], pod["spec"]["containers"][0]
    server["command"] = [ISSUER.format(ADDRESS) if "account-issuer" in word else word for word in server["command"]]
    server["command"] += SERVER_FLAGS
    server["resources"]["requests"]["memory"] = "300Mi"
    server["livenessProbe"]["failureThreshold"] = 20
    server["volumeMounts"].append({"name": "admission", "mountPath": "/etc/admission"})
    spec["volumes"].append({"name": "admission", "hostPath": {"path": "/srv/admission", "type": "Directory"}})
    spec["containers"].append({"name": "logins", "image": PAUSE})
    spec["hostAliases"] = [{"ip": "192.168.1.9", "hostnames": ["login.corp"]}]
    return pod


class InheritedRestored(LostControlPlane):
    name = CONTROL

    @classmethod
    def setUpClass(cls):
        lab = own_lab(cls, "liveedited")
        cls.site = site = EditedSite(cls.addClassCleanup, lab, [CONTROL, WORKERS[0]], OLD, path=PREBUILT, etcds=())
        control, cls.worker = site.nodes
        read = site.cluster.read
        read("create", "configmap", "orders")
        read("taint", "node", CONTROL, "node-role.kubernetes.io/control-plane-")
        read("label", "node", CONTROL, "node.kubernetes.io/exclude-from-external-load-balancers-", "disk=ssd")
        stored = read(*SYSTEM, "get", "configmap", "kubeadm-config", "-o", "jsonpath={.data.ClusterConfiguration}")
        stale = {"data": {"ClusterConfiguration": stored.replace("k8scp:8443", "gone.example:8443")}}
        read(*SYSTEM, "patch", "configmap", "kubeadm-config", "-p", json.dumps(stale))
        manifest = f"{MANIFESTS}/kube-apiserver.yaml"
        pod = json.loads(read("create", "--dry-run=client", "-f", manifest, "-o", "json"))
        for path, text in FILES.items():
            control.push(f"{text}\n".encode(), path)
        sh(control, "systemctl stop kubelet")
        control.push(json.dumps(edit_api_server(pod), indent=1).encode(), manifest, "0600")
        sh(control, EDITS)
        edited = (*SYSTEM, "get", "pod", f"kube-apiserver-{CONTROL}", f"etcd-{CONTROL}", "-o", "yaml")
        wait("the edits", 180, lambda: all(each in read(*edited) for each in ("logins", "etcd:3.6")), 1)
        site.cluster.wait_settled()
        cls.token = read("create", "token", "default", "--duration=24h").strip()

    def assert_cluster_works(self):
        review = {"apiVersion": "authentication.k8s.io/v1", "kind": "TokenReview", "spec": {"token": self.token}}
        self.control.push(json.dumps(review).encode(), "/root/review.json")
        self.assertEqual(self.kubectl("create", "-f", "/root/review.json", "-o=jsonpath={..authenticated}"), "true")
        info = self.kubectl("-n", "kube-public", "get", "configmap", "cluster-info", "-o", "yaml")
        self.assertIn("server: https://k8scp:8443", info)
        self.assertIn("NO_PROXY=.corp", sh(self.control, "cat /proc/$(pgrep -x containerd)/environ"))
        placed = json.dumps({"spec": {"nodeName": self.name, "hostNetwork": True}})
        pod = f"pulled-{self._testMethodName.split('_')[1]}"
        self.kubectl("run", pod, "--image=mirrored.example/pause:3.10", f"--overrides={placed}")
        self.kubectl("wait", f"pod/{pod}", "--for=condition=Ready", "--timeout=90s")
        self.kubectl("delete", f"pod/{pod}", "--grace-period=0", "--force")
        lease = ("-n", "kube-node-lease", "get", "lease", self.worker.name, "-o", "jsonpath={.spec.renewTime}")
        first = self.kubectl(*lease)
        wait("the worker's report", 120, lambda: self.kubectl(*lease) != first, 1)

    def keeps_issuers(self, *old):
        """The first issuer signs new tokens. Those at the earlier addresses follow it."""

        def adjust(expected):
            pod = expected["pods"][f"kube-apiserver-{self.name}"]
            for command in (expected["commands"]["kube-apiserver"], pod["containers"][0]["command"]):
                first = command.index(ISSUER.format(self.control.address))
                command[:] = [word for word in command if "account-issuer" not in word]
                command[first:first] = [ISSUER.format(each) for each in (self.control.address, *old)]

        return adjust

    def test_1_by_hand_at_its_old_address_nothing_differs(self):
        self.assertEqual(self.back_up(), [])
        self.assertEqual(kcluster(self.control, "etcd", "verify", BACKUP).check().err, "")
        node = self.replace_machine(CONTROL, ADDRESS)
        planned = kcluster(node, *BY_HAND, "--dry-run").check().out
        self.assertRegex(planned, f"(?s)at https://{ADDRESS}:8443.*kube-system/vip.*{VIRTUAL_IP} k8scp")
        self.assertEqual(result(node, *BY_HAND)["restored"]["problems"], [])
        self.assertIn("etcd's data were not changed", kcluster(node, *BY_HAND).check().out)
        self.assertNotIn("kubeadm-flags.env", kcluster(node, "config", "diff").out)
        self.assert_runs_as_before(CONTROL)
        self.assert_cluster_works()

    def test_2_with_the_printed_file_at_its_old_address_nothing_differs(self):
        self.assertEqual(self.back_up(), [])
        self.replace_machine(CONTROL, ADDRESS)
        done = self.site.drive(*WITH_FILE)
        self.assertEqual((done["settings"], done["apply"]["settings"]), ([], []))
        self.assert_runs_as_before(CONTROL)
        self.assert_cluster_works()

    def test_3_by_hand_at_a_new_address_a_second_run_keeps_the_users_repair(self):
        self.back_up()
        node = self.replace_machine("cka-control2", "192.168.1.30")
        node.push(b"not: [valid", "/srv/admission/limits.yaml")
        failed = kcluster(node, *BY_HAND)
        self.assertRegex(failed.err, "(?s)limits.yaml stays as this machine has it.*a second run keeps")
        node.push(FILES["/srv/admission/limits.yaml"].encode(), "/srv/admission/limits.yaml")
        sh(node, f"echo '# repaired' >>{MANIFESTS}/kube-scheduler.yaml")
        self.assertIn("your changes stay in", kcluster(node, *BY_HAND).check().err)
        sh(node, f"grep repaired {MANIFESTS}/kube-scheduler.yaml")
        self.assert_runs_as_before(CONTROL, self.keeps_issuers(ADDRESS))
        self.assert_cluster_works()

    def test_4_with_the_file_under_a_new_name_and_address_the_plan_shows_each_difference(self):
        self.back_up()
        self.replace_machine("cka-control3", "192.168.1.31")
        planned = "\n".join(self.site.drive(*WITH_FILE, "--dry-run")["differences"])
        for line in (
            "192.168.1.30 becomes 192.168.1.31",
            f"{CONTROL} becomes cka-control3",
            "issuer keeps",
            "disk=ssd",
        ):
            self.assertIn(line, planned)
        self.site.drive(*WITH_FILE)
        self.assert_runs_as_before("cka-control3", self.keeps_issuers(ADDRESS, "192.168.1.30"))
        self.assert_cluster_works()
        self.assertEqual(self.site.apply("--dry-run"), [])
