"""Called as kubeadm by tools that drive it. The tools do not run here: their command lines, the shape of their
configuration and how they read the answers are rebuilt from their sources, named in each class."""

import json
import re
import unittest

from kclab.cluster import Cluster
from kclab.parts.chosen import CURRENT
from kclab.shell import wait
from live.clusters import booted, unmade

SOCKET = "unix:///run/containerd/containerd.sock"
TOKEN = "k7tool.0011223344556677"
ADDRESS = "192.168.1.20"
CONFIG = "/root/tool.yaml"
SHARED = [f"{ca}.{end}" for ca in ("ca", "front-proxy-ca", "etcd/ca") for end in ("crt", "key")] + ["sa.key", "sa.pub"]


def kind_of(name, **fields):
    return {"apiVersion": "kubeadm.k8s.io/v1beta4", "kind": f"{name}Configuration", **fields}


def cluster(**fields):
    return kind_of("Cluster", **{"kubernetesVersion": CURRENT, "networking": {"podSubnet": "10.244.0.0/16"}, **fields})


def components(**proxy):
    """What the lab's nodes need; kind and minikube set nearly the same."""
    never = dict.fromkeys(("nodefs.available", "nodefs.inodesFree", "imagefs.available"), "0%")
    kubelet = {"failCgroupV1": False, "failSwapOn": False, "imageGCHighThresholdPercent": 100, "evictionHard": never}
    proxy["conntrack"] = {"maxPerCore": 0, "tcpEstablishedTimeout": "0s", "tcpCloseWaitTimeout": "0s"}
    return [
        {"apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration", **kubelet},
        {"apiVersion": "kubeproxy.config.k8s.io/v1alpha1", "kind": "KubeProxyConfiguration", **proxy},
    ]


def args(**values):
    return [{"name": name.replace("_", "-"), "value": value} for name, value in values.items()]


def by_token(token, **trust):
    trust = trust or {"unsafeSkipCAVerification": True}
    return {"bootstrapToken": {"token": token, "apiServerEndpoint": f"{ADDRESS}:6443", **trust}}


def sh(node, line):
    return node.exec(["bash", "-ec", line]).check().out


def configure(node, *documents):
    node.push("".join(f"---\n{json.dumps(each, indent=2)}\n" for each in documents).encode(), CONFIG)


def make_ca(node, base, name, *more):
    sh(
        node,
        f"mkdir -p $(dirname {base}); openssl req -x509 -newkey rsa:2048 -nodes -days 3650 -subj /CN={name} "
        f"-keyout {base}.key -out {base}.crt {' '.join(more)}",
    )


class Tool(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = unmade(cls, f"tool{cls.__name__.lower()}")
        cls.first, cls.second = cls.cluster.control, booted(cls.cluster.lab, "cka-worker1")
        cls.cluster.equip(cls.second)
        for node in (cls.first, cls.second):
            sh(node, "ln -sf kcluster /usr/bin/kubeadm")

    def both_become_ready(self):
        Cluster(self.cluster.lab, self.first, "kubeadm").connect()
        self.assertEqual(len(self.cluster.objects("nodes")), 2)
        ready = ("wait", "nodes", "--all", "--for=condition=Ready")
        wait("Ready nodes", 120, lambda: self.cluster.kubectl(*ready).ok)


class Ansible(Tool):
    """geerlingguy/ansible-role-kubernetes, d61baa9"""

    def test_a_version_label_and_a_join_command_that_is_run_as_printed(self):
        label = "stable-" + CURRENT[1:].rpartition(".")[0]
        init = kind_of("Init", localAPIEndpoint={"advertiseAddress": ADDRESS})
        configure(self.first, init, cluster(kubernetesVersion=label), *components())
        self.assertEqual(sh(self.first, "kubeadm version -o short"), CURRENT + "\n")
        told = sh(self.first, f"kubeadm init --config {CONFIG} --ignore-preflight-errors=all")
        self.assertIn("initialized successfully", told)
        self.assertRegex(told.splitlines()[-2], "^kubeadm join ")
        line = sh(self.first, "kubeadm token create --print-join-command").strip()
        self.assertRegex(line, "^kubeadm join [^\n]*$")
        self.assertIn("This node has joined the cluster", sh(self.second, line))
        self.both_become_ready()

    def test_then_a_kubelet_with_another_name_is_found_by_preflight_and_by_the_wait(self):
        line = sh(self.first, "kubeadm token create --print-join-command").split() + ["--node-name=new"]
        sh(self.second, "kubeadm reset -f; echo KUBELET_EXTRA_ARGS=--hostname-override=other >/etc/default/kubelet")
        refused = self.second.exec(line)
        self.assertEqual(refused.code, 1)
        self.assertIn("/etc/default/kubelet sets --hostname-override=other", refused.err)
        failed = self.second.exec([*line, "--ignore-preflight-errors=Hostname"])
        self.assertRegex(failed.err, "cannot register: .* --hostname-override is other")


class Kind(Tool):
    """kind v0.33.0"""

    def test_one_file_serves_init_and_the_join_of_a_control_plane_with_copied_keys(self):
        for node in (self.first, self.second):
            flags = args(node_ip=node.address, provider_id=f"kind://docker/kind/{node.name}", node_labels="")
            both = {"nodeRegistration": {"criSocket": SOCKET, "kubeletExtraArgs": flags}, "skipPhases": ["preflight"]}
            local = {"localAPIEndpoint": {"advertiseAddress": node.address, "bindPort": 6443}}
            configure(
                node,
                cluster(
                    clusterName="kind",
                    controlPlaneEndpoint=f"{ADDRESS}:6443",
                    scheduler={"extraArgs": None},
                    apiServer={"certSANs": ["localhost", "127.0.0.1"], "extraArgs": args(runtime_config="")},
                    controllerManager={"extraArgs": args(enable_hostpath_provisioner="true")},
                ),
                kind_of("Init", bootstrapTokens=[{"token": TOKEN}], **local, **both),
                kind_of("Join", discovery=by_token(TOKEN), controlPlane=local, **both),
                *components(mode="iptables", iptables={"minSyncPeriod": "1s"}),
            )
        images = sh(self.first, f"kubeadm config images list --kubernetes-version {CURRENT} 2>&1").splitlines()
        self.assertEqual(len(images), 7)
        self.assertNotIn(TOKEN, sh(self.first, f"kubeadm init --config={CONFIG} --skip-token-print --v=6 2>&1"))
        for path in ["/etc/kubernetes/admin.conf", *(f"/etc/kubernetes/pki/{name}" for name in SHARED)]:
            self.second.push(self.first.read(path), path, "0600")
        sh(self.second, f"kubeadm join --config {CONFIG} --v=6")
        self.cluster.kubectl("taint", "nodes", "--all", "node-role.kubernetes.io/control-plane-").check()
        self.both_become_ready()


class ClusterApi(Tool):
    """Cluster API v1.14.2, its bootstrap provider"""

    def test_its_own_cas_and_token_and_gos_empty_values(self):
        pki = "/etc/kubernetes/pki"
        for name in ("ca", "front-proxy-ca", "etcd/ca"):
            make_ca(self.first, f"{pki}/{name}", "kubernetes", "-set_serial 0")
        sh(self.first, f"cd {pki}; openssl genrsa -out sa.key; openssl rsa -in sa.key -pubout -out sa.pub")
        empty = {"apiServer": {}, "dns": {}, "proxy": {}, "etcd": {"local": {"dataDir": ""}}}
        init = kind_of("Init", localAPIEndpoint={}, nodeRegistration={"taints": None})
        configure(self.first, cluster(controlPlaneEndpoint=f"{ADDRESS}:6443", **empty), init, *components())
        sh(self.first, f"kubeadm init --config {CONFIG} --v 5")
        data = [
            f"token-id={TOKEN[:6]}",
            f"token-secret={TOKEN[7:]}",
            "usage-bootstrap-signing=true",
            "usage-bootstrap-authentication=true",
            "auth-extra-groups=system:bootstrappers:kubeadm:default-node-token",
        ]
        self.cluster.kubectl(
            "-n",
            "kube-system",
            "create",
            "secret",
            "generic",
            f"bootstrap-token-{TOKEN[:6]}",
            "--type=bootstrap.kubernetes.io/token",
            *(f"--from-literal={each}" for each in data),
        ).check()
        pin = sh(self.first, f"openssl pkey -in {pki}/ca.key -pubout -outform der | sha256sum").split()[0]
        taint = {"key": "node.cluster.x-k8s.io/uninitialized", "effect": "NoSchedule"}
        configure(
            self.second,
            kind_of(
                "Join", discovery=by_token(TOKEN, caCertHashes=[f"sha256:{pin}"]), nodeRegistration={"taints": [taint]}
            ),
        )
        sh(self.second, f"kubeadm join --config {CONFIG} --v 5")
        self.both_become_ready()
        self.assertIn(taint, self.cluster.objects("nodes")[1]["spec"]["taints"])


class Minikube(Tool):
    """minikube, eb25dbc703"""

    def test_start_restart_by_phases_add_a_node_and_delete(self):
        certs = "/var/lib/minikube/certs"
        make_ca(self.first, f"{certs}/ca", "minikubeCA")
        names = [f"DNS:kubernetes{end}" for end in ("", ".default", ".default.svc", ".default.svc.cluster.local")]
        names += [f"DNS:{self.first.name}", f"IP:{ADDRESS}", "IP:10.96.0.1"]
        make_ca(
            self.first,
            f"{certs}/apiserver",
            "minikube/O=system:masters",
            f"-CA {certs}/ca.crt -CAkey {certs}/ca.key",
            f"-config /dev/null -addext subjectAltName={','.join(names)}",
            "-addext extendedKeyUsage=serverAuth,clientAuth",
        )
        self.second.push(self.first.read(f"{certs}/ca.crt"), f"{certs}/ca.crt")
        init = kind_of(
            "Init",
            bootstrapTokens=[{"ttl": "24h0m0s", "usages": ["signing", "authentication"]}],
            localAPIEndpoint={"advertiseAddress": ADDRESS, "bindPort": 8443},
            nodeRegistration={"criSocket": SOCKET, "kubeletExtraArgs": args(node_ip=ADDRESS), "taints": []},
        )
        alone = {"extraArgs": args(leader_elect="false")}
        configure(
            self.first,
            init,
            cluster(
                clusterName="mk",
                certificatesDir=certs,
                controlPlaneEndpoint=f"{ADDRESS}:8443",
                etcd={"local": {"dataDir": "/var/lib/minikube/etcd"}},
                controllerManager=alone,
                scheduler=alone,
            ),
            *components(metricsBindAddress="0.0.0.0:10249"),
        )
        ignored = "DirAvailable--var-lib-minikube-etcd,Port-10250,Swap,NumCPU,Mem,SystemVerification"
        told = sh(self.first, f"kubeadm init --config {CONFIG} --ignore-preflight-errors={ignored} 2>&1")
        self.assertRegex(told, r"(?s)\[certs\].*\[control-plane\].*\[bootstrap-token\]")
        for phase in ("certs all", "kubeconfig all", "kubelet-start", "control-plane all", "etcd local", "addon all"):
            sh(self.first, f"kubeadm init phase {phase} --config {CONFIG}")
        line = sh(self.first, "kubeadm token create --print-join-command --ttl=0").strip()
        sh(self.second, f"{line} --ignore-preflight-errors=all --cri-socket {SOCKET} --node-name={self.second.name}")
        self.both_become_ready()
        before = sh(self.first, "pgrep kube-apiserver")
        sh(self.first, f"kubeadm certs renew all --config {CONFIG}")
        self.assertEqual(sh(self.first, "pgrep kube-apiserver"), before)
        sh(self.first, f"kubeadm reset --cri-socket {SOCKET.removeprefix('unix://')} --force")
        self.assertEqual(sh(self.first, "ls /etc/kubernetes/manifests"), "")


class Kubespray(Tool):
    """kubespray 2.32.0, with etcd_deployment_type: kubeadm"""

    def test_two_control_planes_then_its_upgrade_and_its_renewal(self):
        ssl = "/etc/kubernetes/ssl"
        for node in (self.first, self.second):
            sh(node, f"mkdir -p {ssl}; ln -s {ssl} /etc/kubernetes/pki")
        anywhere = {"extraArgs": args(bind_address="::")}
        configure(
            self.first,
            kind_of("Init", localAPIEndpoint={"advertiseAddress": ADDRESS}, nodeRegistration={"taints": []}),
            cluster(
                certificatesDir=ssl,
                controlPlaneEndpoint=f"{ADDRESS}:6443",
                dns={"disabled": True, "imageTag": "v1.14.6"},
                apiServer={"certSANs": ["::1", "localhost"], **anywhere},
                controllerManager=anywhere,
                scheduler=anywhere,
            ),
            kind_of("Upgrade", apply={"kubernetesVersion": CURRENT, "forceUpgrade": True, "certificateRenewal": False}),
            *components(portRange=None, clientConnection={"acceptContentTypes": None, "kubeconfig": None}),
        )
        sh(self.first, f"kubeadm config validate --config {CONFIG}")
        told = sh(
            self.first,
            f"kubeadm init --config={CONFIG} --ignore-preflight-errors= --skip-phases=addon/coredns --upload-certs",
        )
        self.assertRegex(re.search(r"--certificate-key ([^ \n]+)", told)[1], "^[0-9a-f]{64}$")
        key = sh(self.first, f"kubeadm init phase --config {CONFIG} upload-certs --upload-certs").splitlines()[-1]
        as_admin = "kubeadm --kubeconfig /etc/kubernetes/admin.conf"
        token = sh(self.first, f"{as_admin} token create").strip()
        sh(self.first, f"{as_admin} token delete {token}; {as_admin} token create {token}")
        configure(
            self.second,
            kind_of(
                "Join", discovery={**by_token(token), "tlsBootstrapToken": token}, controlPlane={"certificateKey": key}
            ),
        )
        self.cluster.kubectl("delete", "clusterrolebinding", "kubeadm:apiserver-kubelet-client").check()
        sh(self.second, f"kubeadm join --config {CONFIG} --ignore-preflight-errors= --skip-phases=")
        self.cluster.kubectl("get", "clusterrolebinding", "kubeadm:apiserver-kubelet-client").check()
        self.assertIn(b"\n    server: ", self.second.read("/etc/kubernetes/kubelet.conf"))
        self.both_become_ready()
        sh(
            self.first,
            f"kubeadm kubeconfig user --client-name=mine --org=kubeadm:cluster-admins --config {CONFIG} >mine",
        )
        sh(self.first, "kubectl --kubeconfig mine get nodes")
        self.assertIn("SUCCESS!", sh(self.first, f"kubeadm upgrade apply -y {CURRENT} --config={CONFIG}"))
        for phase in ("upload-config all", "addon kube-proxy", "etcd local", "control-plane all"):
            sh(self.first, f"kubeadm init phase {phase} --config {CONFIG}")
        expiring = "kubeadm certs check-expiration -o jsonpath='{.certificates[?(@.residualTime<%d.0)]}'"
        self.assertEqual(sh(self.first, expiring % 86400), "")
        self.assertIn("apiserver", sh(self.first, expiring % (400 * 86400)))
