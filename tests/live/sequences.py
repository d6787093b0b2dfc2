"""What the tests of command sequences share: data to lose, and the steps that people take by hand."""

import base64
import json
import time

from kclab.parts import cache, versions
from kclab.settings import KUBERNETES
from kclab.shell import wait
from kclab.systems import System
from live.changes import Changes, kcluster, sh
from live.clusters import made

MANIFESTS = "/etc/kubernetes/manifests"
PKI = "/etc/kubernetes/pki/etcd"
ETCDCTL = f"etcdctl --cacert={PKI}/ca.crt --cert={PKI}/healthcheck-client.crt --key={PKI}/healthcheck-client.key"


def bring_etcd_tools(node):
    for tool in ("etcdctl", "etcdutl"):
        node.push(cache.root() / "bin" / f"etcd-{versions.ETCD}" / tool, f"/usr/bin/{tool}", "0755")


class Sequences(Changes):
    @classmethod
    def one_control_plane(cls, lab, version=KUBERNETES, system=System()):  # noqa: B008
        cls.cluster = made(cls, lab, version=version, system=system)
        cls.control = cls.cluster.control
        bring_etcd_tools(cls.control)
        cls.cluster.wait_settled()

    def run_(self, command):
        """A command line of kcluster that has to succeed."""
        return kcluster(self.control, *command.split()).check()

    def store(self, name):
        self.cluster.kubectl("create", "secret", "generic", name, f"--from-literal=value={name}").check()

    def assert_readable(self, *names, gone=()):
        """Lists all Secrets, which fails if a single one cannot be decrypted."""
        listed = json.loads(self.cluster.kubectl("get", "secrets", "-A", "-o", "json").check().out)["items"]
        values = {each["metadata"]["name"]: each.get("data", {}).get("value") for each in listed}
        self.assertEqual(
            {name: values.get(name) for name in (*names, *gone)},
            {**{name: base64.b64encode(name.encode()).decode() for name in names}, **dict.fromkeys(gone)},
        )

    def assert_watchers_work(self):
        """A new Service, with CoreDNS behind it, has to reach the controllers, kube-proxy and CoreDNS."""
        name = f"watched{time.time_ns()}"
        in_system = ("-n", "kube-system")
        self.cluster.kubectl("expose", "service", "kube-dns", f"--name={name}", *in_system).check()
        wait("CoreDNS to know a new Service", 90, lambda: self.cluster.resolve(f"{name}.kube-system.svc.cluster.local"))
        rule = f"iptables-save | grep 'kube-system/{name}.* -j DNAT'"
        wait("kube-proxy to route a new Service", 90, lambda: self.control.exec(["sh", "-c", rule]).ok)
        self.cluster.kubectl("delete", "service", name, *in_system).check()

    def store_token(self):
        annotations = {"kubernetes.io/service-account.name": "default"}
        secret = {"apiVersion": "v1", "kind": "Secret", "type": "kubernetes.io/service-account-token"}
        secret["metadata"] = {"name": "token", "annotations": annotations}
        self.control.push(json.dumps(secret).encode(), "/root/token.json")
        self.cluster.kubectl("create", "-f", "/root/token.json").check()
        self.assert_token_works()

    def assert_token_works(self):
        token = (
            "$(kubectl --kubeconfig /etc/kubernetes/admin.conf get secret token -o jsonpath={.data.token} | base64 -d)"
        )
        server = "--kubeconfig /dev/null -s https://127.0.0.1:6443 --insecure-skip-tls-verify"
        ask = f"kubectl {server} --token={token} auth whoami"
        script = ["sh", "-c", f"{ask} | grep system:serviceaccount:default:default"]
        wait("the token in the Secret to work", 60, lambda: self.control.exec(script).ok, 1)

    def causes(self):
        told = json.loads(kcluster(self.control, "doctor", "-o", "json").out)
        return [(cause["name"], cause["root"]) for cause in told["causes"]]

    def await_cause(self, name, is_root=True):
        try:
            wait(f"doctor to name {name}", 120, lambda: (name, is_root) in self.causes(), 1)
        except Exception:
            print(kcluster(self.control, "doctor").out)
            raise

    def await_api(self):
        wait("the API server", 180, lambda: self.cluster.kubectl("get", "--raw=/readyz").ok, 0.5)

    def while_stopped(self, script):
        """Runs the script while the kubelet, etcd and the API server are stopped."""
        stop = "systemctl stop kubelet; pkill -9 -x kube-apiserver || true; pkill -x etcd || true"
        sh(self.control, f"{stop}; while pgrep -x etcd; do sleep 0.1; done; {script}; systemctl start kubelet")
