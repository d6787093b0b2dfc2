"""`files` and `kubelet`: what the file puts on machines, before they join and while they run."""

import json
import unittest

from kclab.parts.chosen import CURRENT, PREVIOUS
from kclab.seed import bring_etcd_step, bring_images, bring_programs
from kclab.settings import CONTROL, KUBERNETES
from live.changes import SUMS, kcluster, process, result, sh
from live.clusters import own_lab
from live.ssh_site import APPLY, FILE, VIRTUAL_IP, Site, flush_neighbours

WORKER = "cka-worker1"
POLICY, AUTHORIZATION = "/etc/audit-policy.yaml", "/etc/kubernetes/auth/authorization.yaml"
WEBHOOK = "/opt/webhook.conf"
WEBHOOK_TEXT = """{apiVersion: v1, kind: Config, current-context: a, contexts: [{name: a, context: {cluster: a}}],
  clusters: [{name: a, cluster: {server: "https://127.0.0.1:1"}}]}"""
AUDITED = f"""apiServer:
  extraArgs:
  - {{name: audit-policy-file, value: {POLICY}}}
  - {{name: audit-log-path, value: "-"}}
  - {{name: authorization-config, value: {AUTHORIZATION}}}"""


def policy(resource):
    rule = {"level": "Metadata", "resources": [{"resources": [resource]}]}
    return json.dumps({"apiVersion": "audit.k8s.io/v1", "kind": "Policy", "rules": [rule]})


def authorization(name):
    """With a webhook of that name, which is never asked."""
    webhook = {"timeout": "1s", "failurePolicy": "NoOpinion", "matchConditions": [{"expression": "false"}]}
    webhook |= dict.fromkeys(("subjectAccessReviewVersion", "matchConditionSubjectAccessReviewVersion"), "v1")
    webhook["connectionInfo"] = {"type": "KubeConfigFile", "kubeConfigFile": WEBHOOK}
    authorizers = [{"type": "Node", "name": "node"}, {"type": "RBAC", "name": "rbac"}]
    authorizers.append({"type": "Webhook", "name": name, "webhook": webhook})
    kind = {"apiVersion": "apiserver.config.k8s.io/v1", "kind": "AuthorizationConfiguration"}
    return json.dumps(kind | {"authorizers": authorizers})


class NodeFiles(unittest.TestCase):
    @classmethod
    def begin(cls, lab, names, version=KUBERNETES):
        cls.site = Site(own_lab(cls, lab), names, version)
        cls.control = cls.site.nodes[0]
        cls.site.settings = AUDITED
        cls.site.laptop.push(policy("limitranges").encode(), "/root/policy.yaml")
        cls.authorization = {"path": AUTHORIZATION, "content": authorization("one"), "role": "control-plane"}
        cls.site.document["files"] = [
            {"path": POLICY, "source": "policy.yaml", "role": "control-plane"},
            cls.authorization,
            {"path": WEBHOOK, "content": WEBHOOK_TEXT, "role": "control-plane"},
        ]

    def audits(self, node, resource):
        sh(node, f"kubectl --kubeconfig /etc/kubernetes/admin.conf -s https://{node.address}:6443 get {resource}")
        return node.exec(["sh", "-c", f"grep -rq 'default/{resource}' /var/log/pods/*apiserver*"]).ok

    def planned(self):
        self.site.write()
        plan = result(self.site.laptop, *APPLY, "--skip-check")["plan"]
        return {each["machine"]: each["restarts"] for each in plan}

    def assert_max_pods(self, node, number):
        path = f"/api/v1/nodes/{node.name}/proxy/configz"
        running = json.loads(self.site.cluster.kubectl("get", "--raw", path).check().out)
        self.assertEqual(running["kubeletconfig"]["maxPods"], number)


class FilesOfTwo(NodeFiles):
    @classmethod
    def setUpClass(cls):
        cls.begin("livefiles2", (CONTROL, WORKER))
        cls.worker = cls.site.nodes[1]
        cls.worker.push(b"as it was\n", "/etc/banner", "0640")
        cls.banner = {"path": "/etc/banner", "content": "hi\n", "mode": "0644", "owner": "ubuntu:adm"}
        cls.site.document["files"].append(cls.banner | {"machines": WORKER})
        cls.site.document["kubelet"] = [{"role": "worker", "settings": {"maxPods": 42}}]
        cls.site.apply("--skip-check")

    def test_1_a_new_cluster_starts_with_them_and_a_second_run_changes_nothing(self):
        self.assertTrue(self.audits(self.control, "limitranges"))
        self.assertEqual(sh(self.worker, "stat -c '%a %U:%G' /etc/banner; cat /etc/banner"), "644 ubuntu:adm\nhi\n")
        sh(self.worker, f"test ! -e {POLICY}")
        self.assert_max_pods(self.worker, 42)
        self.assert_max_pods(self.control, 110)
        self.assertEqual(self.planned(), {})
        for node in self.site.nodes:
            kcluster(node, "config", "diff").check()

    def test_2_a_change_restarts_only_what_does_not_reread_it(self):
        server, etcd = (process(self.control, name) for name in ("kube-apiserver", "etcd"))
        self.authorization["content"] = authorization("two")
        self.site.document["files"][0]["mode"] = "0400"
        self.site.document["kubelet"][0]["settings"] = {"maxPods": 43}
        self.assertEqual(self.planned(), {CONTROL: "", WORKER: "kubelet"})
        self.assertEqual(process(self.control, "kube-apiserver"), server)
        self.assert_max_pods(self.worker, 43)
        self.site.laptop.push(policy("podtemplates").encode(), "/root/policy.yaml")
        self.assertEqual(self.planned(), {CONTROL: "kube-apiserver"})
        self.assertTrue(self.audits(self.control, "podtemplates"))
        self.assertEqual(process(self.control, "etcd"), etcd)

    def assert_rolled_back(self, node, says):
        state = f"{SUMS}; find /etc/kcluster /etc/audit* /etc/banner -type f 2>/dev/null | sort | xargs sha256sum"
        before = sh(node, state)
        self.assertRegex(self.site.refused(), says)
        self.assertEqual(sh(node, state), before)
        self.site.cluster.kubectl("get", "--raw=/readyz").check()

    def test_3_what_is_wrong_is_refused_or_rolled_back(self):
        files = self.site.document["files"]
        self.addCleanup(self.site.document.update, {"files": files})
        self.site.document["files"] = [*files, {"path": "/etc/other", "content": "", "owner": "nobody-here"}]
        self.assert_rolled_back(self.control, 'there is no user "nobody-here"')
        self.site.document["files"] = files[1:]
        self.assert_rolled_back(self.control, "kube-apiserver still reads it for --audit-policy-file")
        self.site.document["files"] = [{"path": POLICY, "content": "rules: 7", "role": "control-plane"}, *files[1:]]
        self.assert_rolled_back(self.control, "(?s)rolled back.*kube-apiserver")

    def test_4_so_is_a_file_that_is_reread_and_a_kubelet_that_cannot_start(self):
        self.authorization["content"] = authorization("")
        self.assert_rolled_back(self.control, f"to load {AUTHORIZATION}.*has not accepted")
        self.authorization["content"] = authorization("two") + "\n# the same as YAML, but no longer JSON"
        self.assert_rolled_back(self.control, "(?s)rolled back.*invalid character")
        self.authorization["content"] = authorization("two")
        self.site.document["kubelet"].append({"machines": WORKER, "settings": {"cpuManagerPolicy": "none-such"}})
        self.addCleanup(self.site.document["kubelet"].pop)
        self.assert_rolled_back(self.worker, "(?s)rolled back.*kubelet")

    def test_5_the_printed_file_changes_nothing(self):
        printed = sh(self.control, "SUDO_USER=ubuntu kcluster config print machines")
        self.assertNotIn("extraVolumes", printed)
        self.site.laptop.push(printed.encode(), FILE)
        self.assertEqual(result(self.site.laptop, *APPLY, "--dry-run")["plan"], [])

    def test_6_what_leaves_the_file_leaves_the_machines(self):
        self.site.settings = ""
        del self.site.document["files"], self.site.document["kubelet"]
        self.site.apply("--skip-check")
        sh(self.control, f"test ! -e {POLICY}; ! grep kcluster-file /etc/kubernetes/manifests/*")
        self.assertEqual(sh(self.worker, "stat -c '%a %U' /etc/banner; cat /etc/banner"), "640 root\nas it was\n")
        self.assert_max_pods(self.worker, 110)
        self.assertEqual(self.planned(), {})


class FilesThroughALife(NodeFiles):
    """The cluster is older than its files."""

    @classmethod
    def setUpClass(cls):
        cls.begin("livefileslife", (CONTROL,), PREVIOUS)
        cls.site.document["endpoint"] = {"virtualIP": VIRTUAL_IP}
        files, cls.site.settings = cls.site.document.pop("files"), ""
        cls.site.apply("--skip-check")
        cls.site.document["files"], cls.site.settings = files, AUDITED
        cls.site.document["kubelet"] = [{"labels": {"size": "small"}, "settings": {"maxPods": 42}}]

    def test_1_a_file_and_its_flag_arrive_together_also_on_a_control_plane_that_joins(self):
        second = self.site.add("cka-control2")
        self.site.nodes.append(second)
        self.site.machines[second.name]["labels"] = {"size": "small"}
        self.site.apply("--skip-check")
        self.assertEqual([self.audits(node, "limitranges") for node in self.site.nodes], [True, True])
        self.assert_max_pods(second, 42)

    def test_2_they_outlast_an_upgrade_and_a_change_of_the_clusters_own_setting(self):
        for node in self.site.nodes:
            bring_images(node, CURRENT)
            bring_etcd_step(node)
            bring_programs(node, CURRENT)
        self.site.version = CURRENT
        self.site.apply("--skip-check")
        second = self.site.nodes[1]
        kcluster(second, "config", "diff").check()
        kcluster(second, "reconfigure", "apply", "--yes", "--set", "kubelet.maxPods=99").check()
        kcluster(self.control, "reconfigure", "node").check()
        self.assert_max_pods(self.control, 99)
        self.assert_max_pods(second, 42)
        self.assertTrue(self.audits(second, "limitranges"))

    def test_3_a_restore_onto_new_machines_brings_them_back(self):
        self.site.apply("--skip-check")
        kcluster(self.site.laptop, "etcd", "backup", "--file", FILE, "/root/backup.tar").check()
        for node in self.site.nodes:
            node.forget()
        sh(self.site.laptop, "rm /root/.ssh/known_hosts")
        flush_neighbours(self.site.laptop.exec)
        self.site.version = CURRENT
        self.site.nodes = [self.site.add(name) for name in self.site.machines]
        self.site.machines["cka-control2"]["labels"] = {"size": "small"}
        self.site.run("etcd", "restore", *APPLY[1:], "/root/backup.tar", "--skip-check").check()
        self.assertEqual([self.audits(node, "limitranges") for node in self.site.nodes], [True, True])
        self.assert_max_pods(self.site.nodes[1], 42)
        self.assertEqual(self.planned(), {})
