"""People edit a control plane by hand; an upgrade and its way back keep what they did."""

from __future__ import annotations

import json
import re
import unittest

from kclab.parts.chosen import CURRENT, PREVIOUS
from kclab.parts.versions import ETCD
from kclab.seed import bring_images
from kclab.settings import CACHE
from kclab.shell import Result, wait
from live.clusters import made

MANIFESTS = "/etc/kubernetes/manifests"
RESTORED = "/var/lib/etcd-from-backup"
PKI = "/etc/kubernetes/pki/etcd"
TO_ETCD = [
    "--endpoints=https://127.0.0.1:2379",
    f"--cacert={PKI}/ca.crt",
    f"--cert={PKI}/healthcheck-client.crt",
    f"--key={PKI}/healthcheck-client.key",
]
ENCRYPTION = """apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
- resources: [secrets]
  providers:
  - aescbc: {keys: [{name: own, secret: c2VjcmV0IGlzIHNlY3VyZSBzZWNyZXQgaXMgc2VjdXI=}]}
  - identity: {}
"""
# as the exam's guides tell: only the volume of etcd.yaml is changed
OTHER_DIRECTORY = f"sed -i '/hostPath:/,/path:/ s#path: /var/lib/etcd$#path: {RESTORED}#' {MANIFESTS}/etcd.yaml"
STOP = "systemctl stop kubelet; pkill -9 '^(etcd|kube-apiserver|kube-controller|kube-scheduler)'"
MOUNT = r"""sed -i \
  -e 's#^    - kube-apiserver$#&\n    - --event-ttl=2h\n    - --encryption-provider-config=/etc/own/secrets.yaml#' \
  -e 's#^    volumeMounts:$#&\n    - {name: own, mountPath: /etc/own, readOnly: true}#' \
  -e 's#^  volumes:$#&\n  - {name: own, hostPath: {path: /etc/own, type: Directory}}#' """
TOLERATIONS = [
    {"key": "node-role.kubernetes.io/control-plane", "effect": "NoSchedule"},
    {"key": "own", "operator": "Exists"},
]
DNS = {
    "spec": {
        "template": {
            "spec": {
                "nodeSelector": {"kubernetes.io/os": "linux", "dns": "here"},
                "tolerations": TOLERATIONS,
                "containers": [{"name": "coredns", "resources": {"limits": {"memory": "1Gi"}}}],
            }
        }
    }
}


class Edited(unittest.TestCase):
    """Control planes of the previous version, edited in five ways at once."""

    @classmethod
    def edit(cls, nodes) -> None:
        cls.nodes, cls.control = nodes, nodes[0]
        cls.cluster.wait_settled()
        for node in nodes:
            bring_images(node, CURRENT)
            node.push(ENCRYPTION.encode(), "/etc/own/secrets.yaml", "0600")
            for tool in ("etcdctl", "etcdutl"):
                node.push(CACHE / f"bin/etcd-{ETCD}/{tool}", f"/usr/bin/{tool}", "0755")
        cls.create("configmap", "of-the-backup")
        cls.restore_and_encrypt_as_the_guides_do()
        cls.cluster.wait_settled()
        cls.kubectl("label", "node", "--all", "dns=here").check()
        cls.kubectl("-n", "kube-system", "patch", "deployment", "coredns", "-p", json.dumps(DNS)).check()
        cls.create("configmap", "of-the-new-directory")
        cls.create("secret", "generic", "own", "--from-literal=a=a-word-in-plain")
        cls.settle()

    @classmethod
    def restore_and_encrypt_as_the_guides_do(cls) -> None:
        """With the kubelets stopped, which saves minutes of their back-off."""
        cls.control.exec(["etcdctl", *TO_ETCD, "snapshot", "save", "/root/backup.db"]).check()
        snapshot = cls.control.read("/root/backup.db")
        cls.create("configmap", "lost-with-the-old-directory")
        members = ",".join(f"{node.name}=https://{node.address}:2380" for node in cls.nodes)
        for node in cls.nodes:
            node.push(snapshot, "/root/backup.db")
            restore = f"etcdutl snapshot restore /root/backup.db --data-dir {RESTORED}"
            if len(cls.nodes) > 1:
                restore += f" --name {node.name} --initial-cluster {members}"
                restore += f" --initial-advertise-peer-urls https://{node.address}:2380"
            for line in (restore, STOP, OTHER_DIRECTORY, f"{MOUNT} {MANIFESTS}/kube-apiserver.yaml"):
                node.exec(["sh", "-ec", line]).check()
        for node in cls.nodes:
            node.exec(["systemctl", "start", "kubelet"]).check()
        wait("the API server", 180, cls.answers, 0.5)

    @classmethod
    def settle(cls) -> None:
        """Mirror pods lag behind, so each node is asked as well."""
        for node in cls.nodes:
            wait(f"a healthy {node.name}", 90, lambda n=node: n.exec(["kcluster", "status", "--exit-code"]).ok, 1)
        cls.cluster.wait_settled()

    @classmethod
    def kubectl(cls, *words: str) -> Result:
        return cls.cluster.kubectl(*words)

    @classmethod
    def create(cls, *words: str) -> None:
        """The kubelet may restart an API server once more after its manifest was edited."""

        def made() -> bool:
            done = cls.kubectl("create", *words)
            return done.ok or "already exists" in done.err

        wait(f"{words[0]} to be created", 60, made)

    @classmethod
    def answers(cls) -> bool:
        return cls.kubectl("get", "--raw", "/readyz").ok

    @classmethod
    def has(cls, name: str) -> bool:
        return cls.kubectl("get", "configmap", name).ok

    def upgrade(self, *words: str) -> Result:
        return self.control.exec(["kcluster", "upgrade", *words], timeout=420)

    def rows(self) -> dict[str, str]:
        """What etcd has of everything that only people change, key by key."""
        prefixes = ("configmaps/default", "secrets/default", "namespaces", "serviceaccounts/default")
        found = {}
        for prefix in prefixes:
            told = self.control.exec(["etcdctl", *TO_ETCD, "get", "--prefix", f"/registry/{prefix}", "-w", "json"])
            for row in json.loads(told.check().out).get("kvs", []):
                found[row["key"]] = row["value"]
        return found

    def assert_edits_are_there(self, version: str) -> None:
        self.assertEqual(json.loads(self.kubectl("get", "--raw", "/version").check().out)["gitVersion"], version)
        self.assertTrue(self.has("of-the-new-directory"))
        self.assertFalse(self.has("lost-with-the-old-directory"))
        for node in self.nodes:
            runs = node.exec(["pgrep", "-ax", "kube-apiserver"]).out
            for flag in ("--event-ttl=2h", "--encryption-provider-config=/etc/own/secrets.yaml"):
                self.assertIn(flag, runs, node.name)
            self.assertIn(f"path: {RESTORED}\n", node.read(f"{MANIFESTS}/etcd.yaml").decode())
        secret = self.control.exec(["etcdctl", *TO_ETCD, "get", "/registry/secrets/default/own"]).check()
        self.assertIn(b"k8s:enc:aescbc:v1:own:", secret.raw)
        dns = json.loads(self.kubectl("-n", "kube-system", "get", "deployment", "coredns", "-o", "json").check().out)
        pod = dns["spec"]["template"]["spec"]
        self.assertEqual(pod["containers"][0]["resources"]["limits"]["memory"], "1Gi")
        self.assertEqual(pod["nodeSelector"].get("dns"), "here")
        self.assertIn(TOLERATIONS[1], pod["tolerations"])


class EditedByHand(Edited):
    """One control plane."""

    @classmethod
    def setUpClass(cls) -> None:
        cls.cluster = made(cls, "livehand", version=PREVIOUS)
        cls.edit([cls.cluster.control])

    def test_1_an_upgrade_and_its_way_back_keep_data_flags_and_addons(self) -> None:
        before = self.rows()
        planned = self.upgrade("plan", CURRENT).check().out
        for edit in ("--event-ttl", RESTORED):
            self.assertIn(edit, planned)
        done = self.upgrade("apply", CURRENT, "--yes").check()
        self.assertIn("--event-ttl=2h", done.out + done.err)
        self.assert_edits_are_there(CURRENT)
        self.assertEqual(self.rows(), before)
        self.upgrade("rollback", "--yes").check()
        self.assert_edits_are_there(PREVIOUS)
        self.assertEqual(self.rows(), before)
        self.cluster.wait_settled()

    def test_2_the_old_directory_may_have_been_emptied(self) -> None:
        before = self.rows()
        self.control.exec(["sh", "-c", "rm -rf /var/lib/etcd/member"]).check()
        self.upgrade("apply", CURRENT, "--yes").check()
        self.assertEqual(self.rows(), before)
        self.upgrade("rollback", "--yes").check()
        self.assertEqual(self.rows(), before)
        self.assertTrue(self.kubectl("-n", "kube-system", "get", "configmap", "kubeadm-config").ok)
        self.cluster.wait_settled()

    def test_3_a_restore_goes_to_the_directory_in_use_and_keeps_the_edits(self) -> None:
        before = self.rows()
        self.control.exec(["kcluster", "etcd", "backup", "/root/backup.tar"]).check()
        self.create("configmap", "after-the-backup")
        self.control.exec(["kcluster", "etcd", "restore", "/root/backup.tar", "--force"], timeout=300).check()
        self.assertEqual(self.rows(), before)
        self.assert_edits_are_there(PREVIOUS)
        self.settle()

    def test_4_a_kubeconfig_of_somebody_else_is_found_and_made_anew(self) -> None:
        place = "/etc/kubernetes/scheduler.conf"
        self.control.exec(["cp", "/etc/kubernetes/controller-manager.conf", place]).check()
        said = self.control.exec(["kcluster", "doctor"]).out
        self.assertIn(place, said)
        remedy = re.search(r"kcluster (init phase kubeconfig scheduler)", said)
        self.assertIsNotNone(remedy, said)
        self.control.exec(["kcluster", *remedy[1].split(), "--config", "/root/cluster.yaml"]).check()
        text = (
            self.control.exec(
                [
                    "sh",
                    "-c",
                    f"grep client-certificate-data {place} | cut -d: -f2 | base64 -d -i | openssl x509 -noout -subject",
                ]
            )
            .check()
            .out
        )
        self.assertIn("system:kube-scheduler", text)

    def test_5_so_is_a_kubelet_conf_that_was_copied_from_admin_conf(self) -> None:
        place = "/etc/kubernetes/kubelet.conf"
        self.control.exec(["cp", "/etc/kubernetes/admin.conf", place]).check()
        causes = json.loads(self.control.exec(["kcluster", "doctor", "-o", "json"]).out)["causes"]
        remedy = next(cause["remedy"] for cause in causes if place in json.dumps(cause))
        self.control.exec(["sh", "-ec", remedy.split("`")[1]]).check()
        user = self.control.exec(["kubectl", "--kubeconfig", place, "auth", "whoami"]).check().out
        self.assertIn("system:node:cka-control", user)
        self.settle()

    def test_6_a_renamed_host_is_the_root_cause_and_stops_an_upgrade(self) -> None:
        before = self.rows()
        self.control.exec(["sh", "-ec", "hostname renamed; systemctl restart kubelet"]).check()
        try:
            second_etcd = ["sh", "-c", "grep -r 'already in use' /var/log/pods/kube-system_etcd-renamed_*"]
            wait("a second etcd that finds its port taken", 60, lambda: self.control.exec(second_etcd).ok, 0.5)
            causes = json.loads(self.control.exec(["kcluster", "doctor", "-o", "json"]).out)["causes"]
            diff = self.control.exec(["kcluster", "config", "diff"])
            refused = self.upgrade("apply", CURRENT, "--yes")
        finally:
            self.control.exec(["sh", "-ec", "hostname cka-control; systemctl restart kubelet"]).check()
        roots = [cause["remedy"] for cause in causes if cause["root"]]
        self.assertEqual(len(roots), 1, causes)
        self.assertEqual(refused.code, 2, refused.err)
        for said in (roots[0], diff.out, refused.err):
            self.assertIn("hostnamectl set-hostname cka-control", said)
        self.settle()
        self.assertEqual(self.rows(), before)

    def test_7_a_copy_beside_a_manifest_is_named_before_anything_changes(self) -> None:
        """Last, because the kubelet needs minutes to get over the copy's removal."""
        copy = f"{MANIFESTS}/etcd.yaml.backup"
        self.control.exec(["cp", f"{MANIFESTS}/etcd.yaml", copy]).check()
        refused = self.upgrade("apply", CURRENT, "--yes")
        self.assertEqual(refused.code, 2, refused.err)
        self.assertIn(copy, refused.err)
        for words in (["doctor"], ["config", "diff"]):
            self.assertIn(copy, self.control.exec(["kcluster", *words]).out, words)
