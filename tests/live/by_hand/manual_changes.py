"""`kcluster config diff` and `reconfigure adopt` on nodes that were edited by hand."""

import json

from kclab import Node
from kclab.shell import wait
from live.changes import kcluster, result
from live.ended import PKI


class ManualChanges:
    def diff(self, node: Node, *words: str) -> tuple[int, list[tuple[str, str]], dict]:
        done = node.exec(["kcluster", "config", "diff", "-o", "json", *words])
        self.assertIn(done.code, (0, 1), done.err)
        said = json.loads(done.out)
        return done.code, sorted((each["kind"], each["subject"]) for each in said["drifts"]), said

    def edit(self, node: Node, path: str, old: str, new: str) -> None:
        text = node.read(path).decode()
        self.assertIn(old, text)
        node.push(text.replace(old, new).encode(), path, "0600")

    def configure(self, old: str, new: str) -> None:
        """Changes what the cluster keeps of itself."""
        found = json.loads(self.cluster.kubectl("-n", "kube-system", "get", "cm", "kubeadm-config", "-o", "json").out)
        text = found["data"]["ClusterConfiguration"]
        self.assertIn(old, text)
        patch = json.dumps({"data": {"ClusterConfiguration": text.replace(old, new)}})
        self.cluster.kubectl("-n", "kube-system", "patch", "cm", "kubeadm-config", "-p", patch).check()

    def test_config_diff_names_what_was_changed_by_hand(self) -> None:
        scheduler, kubelet = "/etc/kubernetes/manifests/kube-scheduler.yaml", "/var/lib/kubelet/config.yaml"
        server = "/etc/kubernetes/manifests/kube-apiserver.yaml"
        for node in (self.control, self.worker):
            self.assertEqual(self.diff(node)[:2], (0, []))
        self.assertEqual(self.diff(self.control, "--config", "/root/cluster.yaml")[:2], (0, []))
        flag = "    - --leader-elect=true\n"
        self.edit(self.control, scheduler, flag, flag + "    - --v=3\n")
        for node in (self.control, self.worker):
            self.edit(node, kubelet, "kind: KubeletConfiguration\n", "kind: KubeletConfiguration\nmaxPods: 77\n")
        by_hand = [("kubelet", kubelet), ("manifest", scheduler)]
        code, found, said = self.diff(self.control)
        self.assertEqual((code, found), (1, by_hand))
        self.assertIn("+    - --v=3", said["drifts"][0]["difference"])
        self.assertEqual(self.diff(self.worker)[:2], (1, [("kubelet", kubelet)]))
        patch = [{"op": "add", "path": "/spec/containers/0/command/-", "value": "--v=3"}]
        self.control.push(json.dumps(patch).encode(), "/root/patches/kube-scheduler+json.yaml")
        self.assertEqual(self.diff(self.control, "--patches", "/root/patches")[1], [("kubelet", kubelet)])
        self.assert_the_configuration_is_compared_with_the_node(by_hand, server)
        self.edit(self.control, scheduler, flag + "    - --v=3\n", flag)
        for node in (self.control, self.worker):
            self.edit(node, kubelet, "maxPods: 77\n", "")
            self.assertEqual(self.diff(node)[:2], (0, []))

    def assert_the_configuration_is_compared_with_the_node(self, by_hand: list[tuple[str, str]], server: str) -> None:
        usual = "apiServer: {}\n"
        other = (
            "apiServer:\n  certSANs:\n  - api.example.org\n  extraArgs:\n"
            "  - name: audit-policy-file\n    value: /etc/kubernetes/audit.yaml\n"
        )
        self.configure(usual, other)
        _, found, said = self.diff(self.control)
        self.assertEqual(found, sorted([*by_hand, ("certificate", f"{PKI}/apiserver.crt"), ("manifest", server)]))
        self.assertEqual(
            said["filesToCopy"],
            [
                {
                    "path": "/etc/kubernetes/audit.yaml",
                    "present": False,
                    "namedBy": "apiServer.extraArgs: audit-policy-file",
                }
            ],
        )
        self.assertEqual(self.diff(self.control, "--config", "/root/cluster.yaml")[1], by_hand)
        self.configure(other, usual)

    def test_an_edit_is_adopted_into_the_configuration(self) -> None:
        flag = "    - --leader-elect=true\n"
        self.edit(self.control, "/etc/kubernetes/manifests/kube-scheduler.yaml", flag, flag + "    - --v=2\n")
        wait("the edited scheduler", 90, lambda: self.control.exec(["pgrep", "-f", "^kube-scheduler.* --v=2"]).ok, 1)
        self.assertIn("kcluster reconfigure adopt", kcluster(self.control, "config", "diff").err)
        adopted = result(self.control, "reconfigure", "adopt", "--yes")
        self.assertEqual([each["key"] for each in adopted["settings"]], ["scheduler.extraArgs.v"])
        self.assertEqual(self.diff(self.control)[:2], (0, []))
