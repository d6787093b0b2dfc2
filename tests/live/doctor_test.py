"""`kcluster doctor` on a real control plane that is broken and mended again, one way after the other."""

from __future__ import annotations

import json
import unittest
from typing import Any

from kclab.shell import wait
from live.clusters import made
from live.remedies import paste, post_mortem

MANIFESTS = "/etc/kubernetes/manifests"
PKI = "/etc/kubernetes/pki"
SCHEDULER = f"{MANIFESTS}/kube-scheduler.yaml"
# A runtime that does not do what it tells the kubelet.
WRAPPER = "#!/bin/sh\nexec runc --systemd-cgroup \"$@\"\n"
CONFIG = "/etc/containerd/config.toml"
# The kubelet takes its driver from the runtime when it starts, and exits if that does not respond yet.
WRONG_DRIVER = f"""sed -i /BinaryName/d {CONFIG}
sed -i "s#SystemdCgroup = true#SystemdCgroup = false\\n  BinaryName = '/usr/local/sbin/runc-systemd'#" {CONFIG}
systemctl restart containerd; sleep 2; systemctl restart kubelet"""
EXPIRED = f"""cp -a {PKI}/apiserver.crt /root/
openssl req -new -key {PKI}/apiserver.key -subj /CN=kube-apiserver -out /root/x.csr 2>/dev/null
printf 'subjectAltName=DNS:kubernetes.default.svc,IP:10.96.0.1,IP:ADDRESS\\n' > /root/x.ext
printf 'basicConstraints=CA:FALSE\\n' >> /root/x.ext
mkdir -p /root/ca/new; : > /root/ca/index; echo 01 > /root/ca/serial
printf '[ca]\\ndefault_ca=d\\n[d]\\ndatabase=/root/ca/index\\nserial=/root/ca/serial\\nnew_certs_dir=/root/ca/new\\n\
default_md=sha256\\npolicy=p\\n[p]\\ncommonName=supplied\\n' > /root/ca/conf
openssl ca -batch -config /root/ca/conf -cert {PKI}/ca.crt -keyfile {PKI}/ca.key -in /root/x.csr \
  -extfile /root/x.ext -startdate 20200101000000Z -enddate 20200201000000Z -out {PKI}/apiserver.crt -notext 2>&1"""
WEBHOOK = """kubectl --kubeconfig /etc/kubernetes/admin.conf apply -f - <<E
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: guard}
webhooks:
- name: guard.example.com
  failurePolicy: Fail
  sideEffects: None
  admissionReviewVersions: [v1]
  clientConfig: {service: {namespace: default, name: guard}}
  rules: [{apiGroups: [example.com], apiVersions: [v1], operations: [CREATE], resources: [things]}]
E"""


def corrected_after_restart(component: str) -> str:
    """A typo, a restart of the kubelet in the hope that it helps, and then the older copy of the manifest again."""
    path = f"{MANIFESTS}/{component}.yaml"
    return f"""cp -a {path} /root/good.yaml; sed -i 's/^    - {component}$/&\\n    - --nonsense/' {path}
until grep -rqs nonsense /var/log/pods/kube-system_{component}-*; do sleep 1; done
pkill -9 -x kube-apiserver || true; systemctl restart kubelet; sleep 10; mv /root/good.yaml {path}"""


PASTED = ""
# The one root that is to be found, break, mend: by its remedy as printed, unless that is only advice.
# What is a file's or a setting's fault shows at once.
# umount --lazy: within ten seconds the kubelet has the runtime reopen its logs on the new mount, which is busy then.
AT_ONCE = (
    ("ip-forward", "sysctl -w net.ipv4.ip_forward=0", PASTED),
    ("disk-full", "mount -t tmpfs -o size=1m small /var/log/pods; dd if=/dev/zero of=/var/log/pods/x bs=64k || true",
     "umount --lazy /var/log/pods"),
    ("no-inodes", "mount -t tmpfs -o size=64m,nr_inodes=8 small /var/log/pods", "umount --lazy /var/log/pods"),
    ("cni-plugin", "mv /opt/cni/bin/bridge /root/", "mv /root/bridge /opt/cni/bin/"),
    ("certificate-expired", EXPIRED, PASTED),
    ("wrong-key", f"cp {PKI}/apiserver.key {PKI}/front-proxy-client.key", PASTED),
    ("wrong-authority", f"cp {PKI}/apiserver-kubelet-client.crt {PKI}/etcd/peer.crt; "
     f"cp {PKI}/apiserver-kubelet-client.key {PKI}/etcd/peer.key", PASTED),
    ("certificate-unreadable", f"echo no > {PKI}/front-proxy-client.crt", PASTED),
    ("manifest-files", f"mv {PKI}/sa.pub /root/", PASTED),
    ("file-changed", "mv /etc/kubernetes/kubelet.conf /root/", PASTED),
    ("file-changed", "echo 'a: [' > /var/lib/kubelet/config.yaml", PASTED),
    ("webhook", WEBHOOK, "kubectl --kubeconfig /etc/kubernetes/admin.conf delete validatingwebhookconfiguration guard"),
)
# These need something to stop, or to start in vain.
IN_TIME = (
    ("manifest-missing", f"mv {SCHEDULER} /root/", PASTED),
    ("manifest-missing", f"rm {MANIFESTS}/*.yaml", PASTED),
    ("file-changed", f"sed -i 's/    - --leader-elect=true/&\\n    - --nonsense/' {SCHEDULER}", PASTED),
    ("file-changed", f"sed -i 's#image: .*#image: registry.k8s.io/none:v0#' {SCHEDULER}", PASTED),
    ("file-changed", f"echo 'spec: [' > {SCHEDULER}", PASTED),
    ("manifest-not-applied", corrected_after_restart("kube-apiserver"), PASTED),
    ("manifest-not-applied", corrected_after_restart("etcd"), PASTED),
    # The kubelet does not admit this pod. After 45 s, that must not be taken for a manifest that it has not applied.
    ("file-changed", f"sed -i 's/cpu: 250m/cpu: 250/' {MANIFESTS}/kube-apiserver.yaml; sleep 50", PASTED),
    # The remedy for the root alone brings the file back.
    ("service-broken", "systemctl stop kcluster-pod-network.service; "
     "rm /etc/cni/net.d/10-kcluster.conflist; systemctl restart containerd", PASTED),
    ("file-changed", "systemctl kill --signal=STOP kcluster-pod-network.service; "
     "mv /etc/cni/net.d/10-kcluster.conflist /root/; systemctl restart containerd",
     "mv /root/10-kcluster.conflist /etc/cni/net.d/; systemctl restart containerd kcluster-pod-network.service"),
    ("kubelet-down", "systemctl stop kubelet", PASTED),
    ("kubelet-masked", "systemctl mask --now kubelet", PASTED),
    ("file-changed", "sed -i 's/ARGS=\"/&--nonsense=1 /' /var/lib/kubelet/kubeadm-flags.env; systemctl restart kubelet",
     PASTED),
    ("runtime-down", "systemctl stop containerd", PASTED),
    ("file-changed", f"sed -i /^disabled_plugins/d {CONFIG}; "
     f"sed -i \"1i disabled_plugins = ['io.containerd.grpc.v1.cri']\" {CONFIG}; "
     "systemctl restart containerd", PASTED),
    ("file-changed", f"{WRONG_DRIVER}; pkill -x kube-scheduler", PASTED),
    ("etcd-no-space", f"cp {MANIFESTS}/etcd.yaml /root/; "
     f"sed -i 's/    - --name=.*/&\\n    - --quota-backend-bytes=4096/' {MANIFESTS}/etcd.yaml",
     f"cp /root/etcd.yaml {MANIFESTS}/; for i in $(seq 60); do pgrep -f '[q]uota-backend' || "
     "{ kcluster etcd alarm disarm && break; }; sleep 1; done"),
)



class BreakingOneNode(unittest.TestCase):
    """One control plane for all; healthy before and after each test."""

    lab_name: str
    broken = False

    @classmethod
    def setUpClass(cls) -> None:
        cls.cluster = made(cls, cls.lab_name)
        cls.node = cls.cluster.control
        cls.node.push(WRAPPER.encode(), "/usr/local/sbin/runc-systemd", "0755")
        cls.cluster.connect()
        cls.cluster.wait_ready()

    def doctor(self) -> tuple[int, dict[str, Any]]:
        told = self.node.exec(["kcluster", "doctor", "-o", "json"])
        return told.code, json.loads(told.out)

    def roots(self) -> list[str]:
        code, told = self.doctor()
        found = [cause["name"] for cause in told["causes"] if cause["root"]]
        self.assertEqual(code, 1 if found else 0, told)
        self.last = told
        return found

    def break_and_mend(self, name: str, breaking: str, mending: str, limit: float) -> None:
        if self.broken:
            self.skipTest("the node did not recover from an earlier case")
        self.node.exec(["sh", "-ec", breaking.replace("ADDRESS", self.node.address)]).check()
        try:
            wait(f"{name} as the only root", limit, lambda: self.roots() == [name], 0.5)
            cause = self.last["causes"][0]
        except Exception:
            type(self).broken = mending == PASTED
            self.node.exec(["sh", "-c", mending])
            self.fail(f"{name}: {json.dumps(self.last, indent=1)}")
        try:
            paste(self.node, cause["remedy"]) if mending == PASTED else self.node.exec(["sh", "-c", mending])
        except Exception:
            print(breaking, post_mortem(self.node), sep="\n")
            raise
        finally:
            self.healthy()
        self.assertTrue(cause["remedy"] and cause["what"] and cause["subject"], cause)

    def healthy(self) -> None:
        try:
            wait("a healthy node", 90, lambda: self.roots() == [], 0.5)
        except Exception:
            type(self).broken = True  # or every later case would wait out its limits
            self.fail(json.dumps(self.last, indent=1))


class Doctor(BreakingOneNode):
    lab_name = "doc"

    def test_1_a_healthy_node_has_nothing(self) -> None:
        self.healthy()
        told = self.node.exec(["kcluster", "doctor"]).check()
        self.assertTrue(told.out.startswith("no problems found on cka-control\n"), told.out)
        self.assertEqual(self.last["unchecked"], [])
        self.assertEqual(self.last["role"], "control-plane")

    def test_2_what_is_a_files_or_a_settings_fault(self) -> None:
        for name, breaking, mending in AT_ONCE:
            with self.subTest(name, breaking=breaking):
                self.break_and_mend(name, breaking, mending, 30)

    def test_3_what_stops_or_starts_in_vain(self) -> None:
        for name, breaking, mending in IN_TIME:
            with self.subTest(name, breaking=breaking):
                self.break_and_mend(name, breaking, mending, 60)

    def test_4_a_bundle_holds_no_key_and_no_token(self) -> None:
        self.healthy()
        token = self.node.exec(["kcluster", "token", "create"]).check().out.split()[-1]
        self.node.exec(["kcluster", "doctor", "--to", "/root/help.tar"]).check()
        self.assertEqual(self.node.exec(["stat", "-c", "%a", "/root/help.tar"]).check().out.strip(), "600")
        names = self.node.exec(["tar", "-tf", "/root/help.tar"]).check().out.split()
        for name in ("diagnosis.json", "files/etc/kubernetes/manifests/etcd.yaml", "logs/kube-apiserver.log",
                     "cluster/nodes.json", "versions/kcluster.txt"):
            self.assertIn(name, names)
        bundle = self.node.read("/root/help.tar").decode(errors="replace")
        keys = self.node.exec(["sh", "-c", f"find {PKI} -name '*.key' | xargs cat; "
                               "grep -h client-key-data /etc/kubernetes/*.conf"]).check().out
        secrets = [line.split()[-1] for line in keys.splitlines() if line and not line.startswith("-----")]
        self.assertGreater(len(secrets), 20)
        self.assertTrue([name for name in names if name.endswith("-token-create.log")], names)
        for secret in [*secrets, token.split(".")[1]]:
            self.assertNotIn(secret, bundle)

    def test_5_commands_that_change_something_leave_a_log_without_secrets_which_it_quotes(self) -> None:
        create = ["kcluster", "token", "create", "abcdef.0123456789abcdef"]
        self.assertIn("POST https://", self.node.exec([*create, "-v", "2"]).check().err)
        self.assertFalse(self.node.exec(create).ok)
        logs = ["sh", "-c", "cat /var/log/kcluster/*"]
        text = self.node.exec(logs).check().out
        self.assertIn("ended [wait-control-plane]", text)
        self.assertNotRegex(text, r"\b[a-z0-9]{6}\.[a-z0-9]{16}\b")
        self.addCleanup(self.node.exec, ["sysctl", "-w", "net.ipv4.ip_forward=1"])
        self.node.exec(["sysctl", "-w", "net.ipv4.ip_forward=0"]).check()
        self.assertIn("exists already", self.doctor()[1]["lastFailure"]["error"])
        for words in (["status"], ["token", "create", "--dry-run"]):
            self.node.exec(["kcluster", *words]).check()
        self.assertEqual(self.node.exec(logs).check().out, text)


class WrongCgroupDriver(BreakingOneNode):
    """On its own node: after five restarts of the API server, doctor needs 90 s to trust each new one."""

    lab_name = "driver"

    def test_1_a_revert_replaces_an_api_server_that_was_left_half_stopped(self) -> None:
        """Only the first kubelet with the wrong driver stops the pods; later ones find its cgroups."""
        stopping = "until journalctl -u containerd --since=@$began | grep -q StopContainer; do sleep 0.2; done"
        breaking = f"began=$(date +%s); {WRONG_DRIVER}; {stopping}; systemctl restart containerd"
        self.node.exec(["sh", "-ec", breaking], timeout=60).check()
        self.node.exec(["kcluster", "config", "revert", CONFIG], timeout=300).check()
        self.healthy()

    def test_2_a_kubelet_that_has_kept_the_wrong_driver_is_restarted(self) -> None:
        corrected = f"cp /root/good.toml {CONFIG}; systemctl restart containerd; pkill -x kube-scheduler"
        breaking = f"cp {CONFIG} /root/good.toml; {WRONG_DRIVER}; sleep 5; {corrected}"
        self.break_and_mend("cgroup-driver", breaking, PASTED, 90)

    def test_3_a_manifest_that_was_just_saved_does_not_prevent_the_kubelets_restart(self) -> None:
        breaking = f"{WRONG_DRIVER}; touch {MANIFESTS}/kube-apiserver.yaml; pkill -x kube-scheduler"
        self.break_and_mend("file-changed", breaking, PASTED, 60)


if __name__ == "__main__":
    unittest.main()
