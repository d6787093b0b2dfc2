"""Backups are complete, stay, and can be restored, whatever the cluster has been through."""

import json

from kclab import web
from kclab.cluster import Cluster, configured
from kclab.parts.images import WEB_TAG
from kclab.settings import KUBERNETES
from kclab.shell import wait
from live.changes import SUMS, kcluster, process, result, sh
from live.clusters import booted, unmade
from live.sequences import ETCDCTL, MANIFESTS, Sequences

QUOTA = "reconfigure apply --yes --set etcd.local.extraArgs.quota-backend-bytes="
TIMER = "kcluster-etcd-backup"
IGNORED = "--ignore-preflight-errors=SystemVerification"


class BackupsSurvive(Sequences):
    @classmethod
    def setUpClass(cls):
        cls.one_control_plane("livekept")

    def listed(self, directory):
        return sh(self.control, f"ls {directory}").split()

    def back_up(self, words):
        sh(self.control, "sleep 1")  # backups are named by the second
        return self.run_(f"etcd backup {words}")

    def test_1_what_lies_beside_the_manifests_does_not_stop_a_backup(self):
        sh(self.control, f"mkdir {MANIFESTS}/old /srv/own; cp {MANIFESTS}/etcd.yaml {MANIFESTS}/old")
        sh(self.control, "echo mine >/srv/own/policy; ln -s /srv/own /etc/kubernetes/own")
        sh(self.control, "truncate -s 17M /etc/kubernetes/big")
        self.assertIn("lacks /etc/kubernetes/big", self.run_("etcd backup /root/whole.tar").err)
        self.assertIn("files/etc/kubernetes/own/policy", sh(self.control, "tar tf /root/whole.tar"))
        self.assertIn("lacks /etc/kubernetes/big", self.run_("etcd verify /root/whole.tar").err)
        sh(self.control, "rm /etc/kubernetes/big")

    def test_2_only_its_own_older_backups_are_pruned(self):
        foreign = [*(f"etcd-snapshot-2026-11-0{day}.db" for day in range(1, 5)), "kcluster-before-upgrade.tar"]
        sh(self.control, f"mkdir /srv/mixed; ln -s /srv/mixed /root/mixed; cd /srv/mixed; touch {' '.join(foreign)}")
        for kind in ("--snapshot-only", "", "--snapshot-only", ""):
            self.back_up(f"/root/mixed --keep 1 {kind}")
        own = sorted(set(self.listed("/srv/mixed")) - set(foreign))
        self.assertEqual((len(self.listed("/srv/mixed")), [name.split(".")[1] for name in own]), (7, ["db", "tar"]))
        self.assertIn(own[1], self.run_("status").out)

    def test_2b_encrypted_backups_are_pruned_unless_they_have_newer_data_than_etcd(self):
        sh(self.control, "mkdir /root/sealed; umask 077; head -c 32 /dev/urandom >/root/key")
        words = "/root/sealed --keep 1 --encrypt --key-file /root/key"
        self.while_stopped("cp -a /var/lib/etcd/member /root/earlier")
        self.await_api()
        self.back_up(words)
        sh(self.control, f"for n in $(seq 200); do {ETCDCTL} put /many/$n x; done")
        self.assertIn("removed /root/sealed/", self.back_up(words).out)
        self.while_stopped("rm -r /var/lib/etcd/member; mv /root/earlier /var/lib/etcd/member")
        self.await_api()
        self.assertRegex(self.back_up(words).err, "no backup was removed: .* has newer data")
        self.assertEqual(len(self.listed("/root/sealed")), 2)
        self.cluster.wait_settled()

    def test_3_a_timer_that_fails_is_a_fault_until_it_works_again(self):
        sh(self.control, "mkdir /srv/full; mount -t tmpfs -o size=1m tmpfs /srv/full")
        self.run_("etcd backup /srv/full --install-timer")
        sh(self.control, "pkill -STOP -x systemd-journal")  # as on a busy machine, it reads the error after the exit
        started = self.control.exec(["systemctl", "start", TIMER])
        sh(self.control, "pkill -CONT -x systemd-journal; journalctl --sync")
        self.assertFalse(started.ok)
        status = kcluster(self.control, "status", "--exit-code")
        self.assertEqual(status.code, 5)
        self.assertRegex(status.out + status.err, "scheduled backup failed: /srv/full has . MB free")
        self.await_cause("backup-failing")
        sh(self.control, f"umount /srv/full; systemctl start {TIMER}")
        wait("a healthy status", 60, lambda: kcluster(self.control, "status", "--exit-code").ok, 1)
        self.run_("etcd backup --remove-timer")

    def test_4_the_api_server_restarts_with_etcd(self):
        before = process(self.control, "kube-apiserver")
        self.assertIn("kube-apiserver", self.run_(f"{QUOTA}{16 << 20}").out)
        self.assertNotEqual(process(self.control, "kube-apiserver"), before)

    def test_5_a_full_etcd_is_backed_up_and_gets_a_larger_quota(self):
        self.store("precious")
        sh(self.control, f"while head -c 1000000 /dev/zero | {ETCDCTL} put /filler; do :; done")
        self.assertIn("NOSPACE", sh(self.control, f"{ETCDCTL} alarm list"))

        def compacted_and_saved():
            """Under NOSPACE only leases that expire still raise the revision."""
            revision = json.loads(sh(self.control, f"{ETCDCTL} get /none -w json"))["header"]["revision"]
            self.control.exec(["kcluster", "etcd", "compact", str(revision)])
            saved = result(self.control, "etcd", "backup", "/root/compacted.tar")["snapshot"]
            return saved["compactRevision"] >= saved["revision"]

        wait("a backup at the compacted revision", 60, compacted_and_saved, 1)
        other = ["reconfigure", "apply", "--yes", "--set", "scheduler.extraArgs.v=2"]
        self.assert_refused(self.control, other, "NOSPACE", 1)
        self.assertIn("disarmed", self.run_(f"{QUOTA}{4 << 30}").err)
        self.assertIn(str(4 << 30), self.stored())

    def test_6_an_etcd_that_starts_empty_is_named_and_its_backups_replace_none(self):
        sh(self.control, "mkdir /root/timed")
        self.back_up("/root/timed --keep 1")
        [good] = self.listed("/root/timed")
        self.while_stopped("dd if=/dev/zero of=/var/lib/etcd/member/snap/db bs=4096 seek=2 count=8000 conv=notrunc")
        self.await_cause("etcd-data")
        self.while_stopped("mv /var/lib/etcd/member /root/damaged")
        self.await_cause("etcd-empty")
        for _ in range(2):
            self.assertIn("no backup was removed", self.back_up("/root/timed --keep 1").err)
        self.run_(f"etcd restore /root/timed/{good} --force")
        self.assert_readable("precious")


class RestoreAfterChanges(Sequences):
    """A cluster without an endpoint gets a new CA, and then a new machine."""

    @classmethod
    def setUpClass(cls):
        cls.one_control_plane("liveheir")
        cls.worker = booted(cls.cluster.lab, "cka-worker1")

    def test_1_after_a_new_ca_the_backup_is_known_and_nodes_can_join(self):
        self.store("old")
        self.run_("etcd backup /root/old.tar")
        for words in ("cluster", "--ignore-workloads", "--ignore-workloads", ""):
            stage = result(self.control, "certs", "rotate-ca", "--yes", *words.split())["rotation"]["stage"]
        self.assertEqual(stage, "done")
        sh(self.control, "mv /var/lib/kcluster/previous-ca.crt /root")  # as after a rotation by hand
        self.run_("etcd restore /root/old.tar --dry-run")
        sh(self.control, "mv /root/previous-ca.crt /var/lib/kcluster; pkill -STOP -x kube-apiserver")
        try:
            self.run_("etcd restore /root/old.tar --dry-run")
        finally:
            sh(self.control, "pkill -CONT -x kube-apiserver")
        self.assertIn("published the cluster's current CA", self.run_("etcd restore /root/old.tar --force").err)
        self.assert_readable("old")
        self.cluster.join(self.worker)

    def test_2_node_remove_names_local_data_before_it_evicts(self):
        web.bring(self.worker)
        spec = {"nodeName": self.worker.name, "terminationGracePeriodSeconds": 0}
        spec |= {"containers": [{"name": "web", "image": WEB_TAG}], "volumes": [{"name": "scratch", "emptyDir": {}}]}
        web.apply(self.cluster, {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "cache"}, "spec": spec})
        for mode in ("--dry-run", ""):
            told = self.run_(f"node remove {self.worker.name} --force {mode}").err
            self.assertRegex(told, "default/cache.*emptyDir volumes: scratch")
        kcluster(self.worker, "reset", "--force", "--clean-network").check()

    def test_3_a_new_machine_publishes_its_own_address_and_keeps_manual_changes(self):
        sh(self.control, f"sed -i '/- kube-scheduler$/a\\    - --v=3' {MANIFESTS}/kube-scheduler.yaml")
        self.run_("etcd backup /root/last.tar")
        heir, dead = self.worker, self.control.address
        heir.push(self.control.read("/root/last.tar"), "/root/last.tar", "0600")
        self.control.forget()
        restore = ["etcd", "restore", "/root/last.tar", "--pki", IGNORED]

        state = f"{SUMS} 2>&1; ls -R /var/lib/etcd /var/lib/kcluster 2>&1 | grep -v lock; true"
        before = heir.exec(["sh", "-c", state]).out
        self.assertEqual(result(heir, *restore, "--dry-run")["wouldRestore"]["member"], heir.name)
        self.assertEqual(heir.exec(["sh", "-c", state]).out, before)

        kcluster(heir, *restore).check()
        type(self).cluster = Cluster(self.cluster.lab, heir)
        self.assert_readable("old")
        self.assertIn("--v=3", process(heir, "kube-scheduler"))
        info = self.cluster.kubectl("-n", "kube-public", "get", "cm", "cluster-info", "-o", "yaml").check().out
        for published in (info, self.stored("kube-proxy"), kcluster(heir, "join-command").check().out):
            self.assertIn(f"{heir.address}:6443", published)
            self.assertNotIn(dead, published)


class RestoreOtherLayout(Sequences):
    """The certificates are in a directory of the user's choice, and the stored configuration is lost."""

    @classmethod
    def setUpClass(cls):
        cls.cluster = unmade(cls, "livelayout")
        cls.control, cls.heir = cls.cluster.control, booted(cls.cluster.lab, "cka-worker1")
        config = configured(cls.control, KUBERNETES).replace(b"networking:", b"certificatesDir: /srv/pki\nnetworking:")
        cls.control.push(
            config.replace(b"  podSubnet:", b"  serviceSubnet: 10.100.0.0/16\n  podSubnet:"), "/root/cluster.yaml"
        )
        cls.control.exec(cls.cluster.init_command()).check()
        cls.cluster.equip(cls.heir)

    def test_1_an_archive_with_only_the_snapshot_says_so(self):
        flags = ["--endpoints", f"https://{self.control.address}:2379"]
        for flag, name in (("cacert", "ca.crt"), ("cert", "peer.crt"), ("key", "peer.key")):
            self.heir.push(self.control.read(f"/srv/pki/etcd/{name}"), f"/root/{name}", "0600")
            flags += [f"--{flag}", f"/root/{name}"]
        kcluster(self.heir, "etcd", "backup", "/root/bare.tar", *flags).check()
        says = "contains only etcd's snapshot"
        self.assertIn(says, kcluster(self.heir, "etcd", "verify", "/root/bare.tar").check().err)
        refused = kcluster(self.heir, "etcd", "restore", "/root/bare.tar", "--pki", IGNORED)
        self.assertRegex(refused.err, f"cannot be restored with --pki: it {says}")
        self.assertEqual((refused.code, self.heir.exec(["ls", "/etc/kubernetes/manifests"]).out), (3, ""))

    def test_2_a_new_machine_gets_the_settings_from_the_archived_manifests(self):
        self.store("old")
        self.cluster.kubectl("-n", "kube-system", "delete", "cm", "kubeadm-config").check()
        self.run_("etcd backup /root/last.tar")
        self.heir.push(self.control.read("/root/last.tar"), "/root/last.tar", "0600")
        ca = self.control.read("/srv/pki/ca.crt")
        self.control.forget()
        kcluster(self.heir, "etcd", "restore", "/root/last.tar", "--pki", IGNORED).check()
        type(self).cluster = Cluster(self.cluster.lab, self.heir)
        self.assert_readable("old")
        self.assertEqual(self.heir.read("/srv/pki/ca.crt"), ca)
        for flag in ("--client-ca-file=/srv/pki/ca.crt", "--service-cluster-ip-range=10.100.0.0/16"):
            self.assertIn(flag, process(self.heir, "kube-apiserver"))
