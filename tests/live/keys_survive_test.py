"""No sequence of commands loses an encryption key, and a rollback undoes only its own change."""

from kclab.parts.chosen import CURRENT, PREVIOUS
from kclab.seed import bring_images
from live.changes import kcluster, process, result, sh
from live.sequences import ETCDCTL, MANIFESTS, Sequences

CONFIG = "/etc/kubernetes/encryption/config.yaml"
RETIRED = "/var/lib/kcluster/retired-keys"
SERVER = f"{MANIFESTS}/kube-apiserver.yaml"
MOVED = "/var/lib/etcd-from-backup"


class KeysSurvive(Sequences):
    @classmethod
    def setUpClass(cls):
        cls.one_control_plane("livekeys")

    def test_1_an_api_server_that_lost_its_flags_gets_the_same_key_again(self):
        self.store("first")
        sh(self.control, f"cp {SERVER} /root/before.yaml")
        self.run_("encryption enable")
        key = self.control.read(CONFIG)
        self.while_stopped(f"cp /root/before.yaml {SERVER}")
        self.await_cause("encryption-key", is_root=False)
        self.await_cause("file-changed")
        self.run_("encryption enable")
        self.assertEqual(self.control.read(CONFIG), key)
        self.assert_readable("first")

    def test_2_a_snapshot_whose_key_is_lost_is_refused_before_anything_stops(self):
        self.run_("etcd backup /root/old.tar")
        self.run_("etcd backup /root/old.db --snapshot-only")
        self.run_("encryption disable")
        self.store("later")
        self.assertEqual(sh(self.control, f"stat -c %a {RETIRED} {RETIRED}/*").split(), ["700", "600"])
        self.run_("etcd restore /root/old.db --dry-run")  # the retired key would do
        sh(self.control, f"rm -r {RETIRED}")
        running = process(self.control, "kube-apiserver")
        for mode in ("/root/old.db --force", "/root/old.db --dry-run", "plan /root/old.db"):
            self.assert_refused(self.control, ["etcd", "restore", *mode.split()], "neither in the backup nor", 1)
        self.assertEqual(process(self.control, "kube-apiserver"), running)
        self.assert_readable("first", "later")

    def test_3_an_archive_brings_its_key_and_the_flags(self):
        self.assertIn("added the secretbox key", self.run_("etcd restore /root/old.tar --force").err)
        self.assert_readable("first", gone=["later"])
        self.assertIn("encryption-provider-config", self.stored())

    def test_4_reset_keeps_the_key_and_says_so(self):
        key = self.control.read(CONFIG).decode()
        self.assertIn(f"{RETIRED}, encryption keys", self.run_("reset --force").out)
        self.assertIn(key, sh(self.control, f"cat {RETIRED}/*"))


class RollbackKeepsLaterChanges(Sequences):
    @classmethod
    def setUpClass(cls):
        cls.one_control_plane("liveback", PREVIOUS)
        bring_images(cls.control, CURRENT)

    def test_1_the_archive_of_an_upgrade_has_the_keys(self):
        self.store("before")
        backup = type(self).backup = result(self.control, "upgrade", "apply", CURRENT, "--yes")["upgraded"]["backup"]
        archive = result(self.control, "etcd", "verify", backup)["archive"]
        self.assertEqual(archive["kubernetesVersion"], PREVIOUS)
        wanted = {"files/etc/kubernetes/pki/ca.key", "cluster/ClusterConfiguration.yaml"}
        self.assertLessEqual(wanted, {each["name"] for each in archive["files"]})

    def test_2_encryption_and_a_moved_data_directory_stay(self):
        self.run_("encryption enable")
        key = self.control.read(CONFIG)
        move = f"sed -i '/hostPath:/,/path:/ s#path: /var/lib/etcd$#path: {MOVED}#' {MANIFESTS}/etcd.yaml"
        self.while_stopped(f"cp -a /var/lib/etcd {MOVED}; {move}")
        self.await_api()
        self.store("after")
        told = self.run_("upgrade rollback --yes").err
        self.assertRegex(told, "kube-apiserver.yaml.*stay: .*--encryption-provider-config")
        self.assertIn(PREVIOUS, self.cluster.kubectl("get", "--raw=/version").check().out)
        self.assertIn(MOVED, self.control.read(f"{MANIFESTS}/etcd.yaml").decode())
        self.assert_readable("before", "after")
        for setting in (f"kubernetesVersion: {PREVIOUS}", "encryption-provider-config"):
            self.assertIn(setting, self.stored())
        self.run_("encryption enable")
        self.assertEqual(self.control.read(CONFIG), key)

    def test_3_data_from_before_the_encryption_does_not_switch_it_off(self):
        kcluster(self.control, "etcd", "restore", self.backup, "--force").check()
        self.assert_readable("before", gone=["after"])
        self.assertIn("encryption-provider-config", self.stored())
        self.store("newest")
        self.assertIn("k8s:enc:", sh(self.control, f"{ETCDCTL} get /registry/secrets/default/newest | tr -cd a-z0-9:"))
