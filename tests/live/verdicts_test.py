"""Clusters that work although a check cannot be made, and credentials that a rotation has outdated."""

import json
import unittest

from kclab import web
from kclab.settings import CONTROL, KCLUSTER
from kclab.shell import wait
from live.changes import kcluster, result, sh
from live.clusters import own_lab
from live.ssh_site import APPLY, FILE, Site

ADMIN = "/etc/kubernetes/admin.conf"
COPY = "/root/.kube/config"
ROTATE = ("certs", "rotate-ca", "cluster", "--file", FILE, "--yes", "--ignore-workloads")
POLICY = {
    "apiVersion": "networking.k8s.io/v1",
    "kind": "NetworkPolicy",
    "metadata": {"name": "deny"},
    "spec": {"podSelector": {}},
}


class Verdicts(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.site = Site(own_lab(cls, "liveverdicts"), (CONTROL,))
        (cls.control,) = cls.site.nodes
        cls.cluster, cls.laptop = cls.site.cluster, cls.site.laptop
        cls.site.apply()
        cls.control.push(KCLUSTER, "/usr/bin/kcluster", "0755")

    def set_quota(self, hard):
        self.cluster.kubectl("-n", "kube-system", "create", "quota", "limit", f"--hard={hard}").check()
        self.addCleanup(self.cluster.kubectl, "-n", "kube-system", "delete", "quota", "limit")
        wait("its usage", 30, lambda: self.cluster.objects("quota", "-n", "kube-system")[0]["status"].get("used"))

    def assert_not_checked(self, reason):
        checked = result(self.control, "check")
        self.assertEqual((checked["passed"], checked["complete"]), (True, False))
        self.assertRegex(checked["findings"][0]["what"], f"{CONTROL} could not be checked.*{reason}")

    def test_1_the_test_pods_have_the_limits_that_a_quota_demands(self):
        self.set_quota("limits.memory=10Gi,limits.cpu=10,requests.memory=10Gi")
        self.assertTrue(result(self.control, "check")["complete"])

    def test_2_a_denial_is_named_and_does_not_fail_apply(self):
        self.set_quota("pods=1")
        self.assert_not_checked("exceeded quota")
        self.assertIn("not everything could be checked", self.site.run(*APPLY).check().out)

    def test_2b_a_pod_network_that_the_user_may_not_read_is_named(self):
        rules = [
            {"apiGroups": ["", "networking.k8s.io", "discovery.k8s.io"], "resources": ["*"], "verbs": ["*"]},
            {
                "apiGroups": ["admissionregistration.k8s.io", "apiregistration.k8s.io"],
                "resources": ["*"],
                "verbs": ["list"],
            },
        ]
        role = {"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRole", "metadata": {"name": "no-apps"}}
        web.apply(self.cluster, role | {"rules": rules})
        self.cluster.kubectl("create", "clusterrolebinding", "ana", "--clusterrole=no-apps", "--user=ana").check()
        sh(self.control, "kcluster kubeconfig user --client-name=ana >/root/ana.conf")
        checked = result(self.control, "check", "--kubeconfig=/root/ana.conf")
        self.assertEqual((checked["passed"], checked["complete"]), (True, False))
        self.assertRegex(checked["findings"][0]["what"], "the pod network's own pods could not be read: .*forbidden")

    def test_3_policies_that_the_bridge_ignores_are_a_warning(self):
        web.apply(self.cluster, POLICY)
        status = result(self.control, "status", "--exit-code")
        self.assertIn("does not enforce NetworkPolicies such as default/deny", status["warnings"][0])
        self.assertIn("default/deny", kcluster(self.control, "doctor").check().out)

    def test_4_a_cache_mounted_noexec_is_named_unless_the_package_is_there(self):
        sh(self.control, "mount --bind /var/cache /var/cache; mount -o remount,bind,noexec /var/cache")
        self.addCleanup(sh, self.control, "umount /var/cache; mv /root/kcluster /usr/bin")
        self.site.run(*APPLY, "--dry-run").check()
        sh(self.control, "mv /usr/bin/kcluster /root; rm /usr/local/bin/kcluster")
        self.assertIn("is mounted noexec", self.site.refused())

    def test_5_a_rotation_refreshes_the_users_copy_of_admin_conf(self):
        for node in (self.laptop, self.control):
            node.push(self.control.read(ADMIN), COPY, "0600")
        self.laptop.push(self.control.read(ADMIN), "/root/old.conf", "0600")
        self.site.run(*ROTATE).check()
        self.assertEqual(len(result(self.laptop, "status")["nodes"]), 1)
        outdated = kcluster(self.control, "status").check()
        self.assertRegex(outdated.err, f"{COPY}: it is an old copy of {ADMIN}")
        refused = json.loads(kcluster(self.laptop, "status", "--kubeconfig=/root/old.conf", "-o", "json").out)
        self.assertNotEqual(refused["health"]["state"], "healthy")
        self.assertIn("/root/old.conf", json.dumps(refused))

    def test_6_a_control_plane_drives_itself_with_admin_conf(self):
        for path in (FILE, "/root/.ssh/id_ed25519", "/root/.ssh/known_hosts"):
            self.control.push(self.laptop.read(path), path, "0600")
        self.control.exec(["env", f"KUBECONFIG={ADMIN}", "kcluster", *ROTATE], timeout=900).check()
        self.assertEqual(self.cluster.kubectl("config", "get-contexts", "-o", "name").out.count("\n"), 1)

    def test_6b_new_services_work_after_rotations_that_ignore_workloads(self):
        self.assertTrue(result(self.control, "check")["complete"])

    def test_7_a_full_node_is_no_fault(self):
        pods = self.cluster.objects("pods", "-A", "--field-selector=status.phase=Running")
        running = sum("deletionTimestamp" not in pod["metadata"] for pod in pods)
        config = "/var/lib/kubelet/config.yaml"
        sh(
            self.control,
            f"sed -i /^maxPods/d {config}; echo maxPods: {running + 1} >>{config}; systemctl restart kubelet",
        )
        wait("the limit", 60, lambda: self.cluster.objects("nodes")[0]["status"]["allocatable"]["pods"] != "110", 1)
        self.cluster.wait_settled()
        self.assert_not_checked("pods")

    def test_8_encryption_names_a_copy_of_the_manifest(self):
        manifest = "/etc/kubernetes/manifests/kube-apiserver.yaml"
        sh(self.control, f"cp {manifest} {manifest}~")
        refused = kcluster(self.control, "encryption", "enable")
        self.assertIn("kube-apiserver.yaml~", refused.err)
        self.assertEqual(refused.code, 2)
        self.assertFalse(self.control.exec(["grep", "-q", "encryption-provider-config", manifest]).ok)
