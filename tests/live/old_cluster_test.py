"""Clusters of versions that have ended. from_kubeadm_test.py goes all the way; see also tests/fleet."""

import re
import unittest

from kclab.parts.chosen import CURRENT
from kclab.parts.versions import ENDED, FIRST_CLUSTER
from kclab.settings import CONTROL
from kclab.shell import wait
from live.changes import kcluster, sh
from live.clusters import own_lab
from live.old_site import OldSite
from live.protected_site import FROM_FILE, RESTORE

OLDEST, SECOND, _, FOURTH, LAST = ENDED
ROLLBACK = ["upgrade", "rollback", *FROM_FILE, "--yes"]
STORED = ("-n", "kube-system", "get", "cm", "kubeadm-config", "-o", "jsonpath={.data.ClusterConfiguration}")
FLOW_SCHEMAS = "/apis/flowcontrol.apiserver.k8s.io/v1beta3/flowschemas"


class OldClusterOfOne(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.site = OldSite(cls.addClassCleanup, own_lab(cls, "liveold1"), [CONTROL], without_images=[LAST])
        (cls.node,) = cls.site.nodes
        cls.kubectl = cls.site.cluster.kubectl
        cls.site.describe()
        cls.printed = cls.site.text

    def setUp(self):
        self.site.text = self.printed

    def stored(self):
        return self.kubectl(*STORED).check().out

    def test_1_it_is_inspected_and_its_file_changes_nothing(self):
        for words in (["status", "--exit-code"], ["doctor"], ["check"], ["config", "diff"], ["etcd", "status"]):
            kcluster(self.node, *words).check()
        kcluster(self.node, "certs", "renew", "all").check()
        self.site.cluster.wait_settled()
        self.assertEqual([step for step in self.site.apply("--dry-run") if "kcluster" not in step], [])

    def test_2_what_is_in_the_way_of_a_later_step_is_named_before_the_first(self):
        self.site.aim_at(CURRENT)
        self.site.internet.publish_packages(OLDEST, FOURTH, CURRENT)
        self.assertRegex(self.site.refused("--dry-run"), "v1.35/deb")
        self.site.internet.publish_packages(FIRST_CLUSTER)

        self.kubectl("get", "--raw", FLOW_SCHEMAS).check()
        self.assertIn("v1beta3 flowschemas, which v1.37 does not serve", self.site.refused("--dry-run"))
        plan = kcluster(self.node, "upgrade", "plan", CURRENT)
        self.assertRegex(plan.out, r"(?s)flowschemas, which v1.37 does not serve.*v1.34.\d+ +3.5.32-0")
        sh(self.node, "pkill -x kube-apiserver")  # which forgets that request
        wait("the old API server's end", 90, lambda: not self.kubectl("get", "nodes").ok)
        self.site.cluster.wait_settled()

        self.site.add_line("KubeletConfiguration", "failCgroupV1: false")
        self.assertIn(f":{LAST}", self.site.refused().partition("error:")[2])
        self.assertEqual(self.site.server_versions(), {OLDEST})

    def test_3_a_containerd_that_does_not_start_is_replaced_by_the_old_one(self):
        self.site.publish_containerd()
        self.site.add_line("Machines", 'containerdVersion: "2"')
        unit = "[Service]\nExecStartPre=sh -c '! containerd --version | grep -q v2'\n"
        self.node.push(unit.encode(), "/etc/systemd/system/containerd.service.d/only-old.conf")
        before = sh(self.node, "cat /etc/containerd/config.toml; dpkg-query -W containerd runc; pgrep -x etcd")
        self.assertIn("does not start, so the previous one runs again", self.site.refused("--workload-timeout=0"))
        after = sh(self.node, "cat /etc/containerd/config.toml; dpkg-query -W containerd runc; pgrep -x etcd")
        self.assertEqual(after, before)
        self.site.await_health()

    def test_4_its_kubeadm_reads_the_configuration_after_an_upgrade_and_after_its_rollback(self):
        self.site.internet.publish_packages(SECOND)
        self.site.aim_at(SECOND)
        self.site.apply("--skip-check")
        self.assertEqual(self.site.versions() | self.site.server_versions(), {SECOND})
        self.assertIn("kubeadm.k8s.io/v1beta3", self.stored())
        self.site.drive(*ROLLBACK)
        self.assertEqual(self.site.versions() | self.site.server_versions(), {OLDEST})
        self.assertEqual(re.findall(r"(?m)^[-+] .*", sh(self.node, f"kubeadm upgrade diff {OLDEST}")), [])

    def test_5_its_backup_is_restored_onto_a_new_machine(self):
        self.kubectl("create", "configmap", "orders", "--from-literal=a=b").check()
        self.site.drive("etcd", "backup", "/root/old.tar", "--no-encrypt", *FROM_FILE)
        self.site.destroy(CONTROL)
        node = self.site.reinstall(CONTROL)
        self.site.internet.introduce(node)
        sh(node, "systemctl restart containerd")
        self.site.drive(*RESTORE, "/root/old.tar", "--skip-check")
        self.assertEqual(self.kubectl("get", "cm", "orders", "-o", "jsonpath={.data.a}").check().out, "b")
        self.assertEqual(self.site.server_versions(), {OLDEST})
        self.assertIn("kubeadm.k8s.io/v1beta3", self.stored())
