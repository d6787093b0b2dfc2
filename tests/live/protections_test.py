"""A running cluster gets the protections of a new one. tests/fleet/protections_test.py has more cases."""

import re
import unittest
from unittest import mock

from kclab.settings import CONTROL
from live.changes import kcluster, result, sh
from live.clusters import own_lab
from live.protected_site import FROM_FILE, RESTORE, ProtectedSite
from live.protections import Protected
from live.recovery_test import TIMER
from live.ssh_site import FILE

OWN = "/var/lib/kcluster/backups"
DISK = 1000 * 2**20


class ProtectedLater(Protected, unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.site = ProtectedSite(own_lab(cls, "liveprotected"), (CONTROL,))
        (cls.control,) = cls.site.nodes
        with mock.patch.dict(cls.site.document, backup={"enabled": False}, encryptSecrets=False):
            cls.site.apply("--skip-check")

    def test_1_status_names_the_keys_and_they_add_what_it_lacks(self):
        self.assertEqual(self.site.apply("--dry-run"), [])
        shown = self.site.run("status", "--file", FILE, "--exit-code").check().out
        self.assertIn("set backup.enabled, encryptSecrets, networkPolicies", shown)
        self.site.kubectl("create", "secret", "generic", "earlier", "--from-literal=a=an-earlier-secret")
        self.site.document |= {"backup": {"enabled": True}, "encryptSecrets": True, "profile": "hardened"}
        self.site.apply("--skip-check")
        self.site.await_health()
        self.assert_is_protected(self.control)
        sh(self.control, f"! grep -q an-earlier-secret {OWN}/*.tar /var/lib/etcd/member/snap/db")
        self.assertIn(
            "root root 600 /usr/lib/systemd/system/kubelet.service", sh(self.control, "dpkg-statoverride --list")
        )

    def test_2_a_restore_and_the_list_need_no_location(self):
        sh(self.control, TIMER)
        backed_up = self.site.data()
        self.site.kubectl("delete", "secret", "earlier")
        remedy = re.search(r"disks: (.*)", self.site.run("etcd", "backups", "--file", FILE).err)[1]
        self.assertEqual(len(re.findall(r"kcluster-\S+\.tar", sh(self.site.laptop, remedy))), 2)
        self.site.drive(*RESTORE, "--skip-check")
        self.assertEqual(self.site.data(), backed_up)

    def test_3_backups_make_room_for_each_other_and_leave_their_disk_some(self):
        sh(self.control, TIMER)
        size = result(self.control, "etcd", "backups")["backups"][-1]["bytes"]
        sh(self.control, f"mount -t tmpfs -o size={DISK} tmpfs {OWN}")
        sh(self.control, f"fallocate -l {DISK * 85 // 100 - size * 7 // 2} {OWN}/filler")
        for _ in range(5):
            sh(self.control, f"sleep 1; {TIMER}")
            self.assertLessEqual(int(sh(self.control, f"df --output=pcent {OWN}").split()[-1][:-1]), 85)
        self.assertIn("removed early", sh(self.control, "journalctl -u kcluster-etcd-backup"))
        kept = sh(self.control, f"ls {OWN}; fallocate -l {DISK * 88 // 100} {OWN}/filler").split()
        self.assertFalse(self.control.exec(["sh", "-c", TIMER]).ok)
        self.assertEqual(sh(self.control, f"ls {OWN}").split(), kept)
        self.assertRegex(kcluster(self.control, "status").out, "backup failed.* must stay free")

    def test_4_a_reset_leaves_a_disk_that_the_user_has_mounted_there(self):
        before = sh(self.control, f"ls {OWN}")
        self.site.run("reset", *FROM_FILE, "--yes")
        self.assertEqual(sh(self.control, f"ls {OWN}"), before)
