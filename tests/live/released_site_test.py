"""A cluster that a released kcluster made from a file is driven by today's, from the same file."""

import json

import real_servers
from kclab.parts.versions import FIFTH_RELEASE, FOURTH_RELEASE, SECOND_RELEASE, SIXTH_RELEASE, THIRD_RELEASE
from kclab.settings import CONTROL, WORKERS
from kclab.shell import wait
from live.changes import kcluster, result, sh
from live.clusters import own_lab
from live.protected_site import PREFIX, RESTORE, ProtectedSite
from live.sequences import Sequences
from live.ssh_site import APPLY, FILE
from released.recording import BUNDLED_IMAGE, HOOKED, REBOOT, WITH_BUNDLE, Recording, await_control_plane


class ReleasedSite:
    """The tests go on from one another."""

    replaced = []  # what today's `apply` changes on that release's machines
    has_virtual_ip = True  # or else the API balancer

    @classmethod
    def setUpClass(cls):
        cls.recording = Recording(cls, cls.commit)
        cls.site = ProtectedSite(own_lab(cls, f"site{cls.commit}"), (CONTROL,), cls.recording.new)
        cls.cluster, cls.control, cls.laptop = cls.site.cluster, cls.site.cluster.control, cls.site.laptop
        cls.start_from("applied")
        await_control_plane(cls.cluster)

    @classmethod
    def start_from(cls, state):
        cls.recording.copy("laptop", cls.laptop)
        package = "keepalived" if cls.has_virtual_ip else "haproxy"
        sh(cls.control, f"apt-get install -y --no-install-recommends {package}")
        cls.recording.boot(state, cls.control, "/usr/local/bin/kcluster")
        wait("sshd", 30, lambda: cls.control.exec(["systemctl", "is-active", "ssh"]).ok)
        cls.site.forget_neighbours()

    def edit_file(self, **keys):
        own, separator, rest = self.laptop.read(FILE).decode().partition("\n---\n")
        self.laptop.push((json.dumps(json.loads(own) | keys) + separator + rest).encode(), FILE)

    def apply(self, *flags):
        return [each["action"] for each in result(self.laptop, *APPLY, *flags)["plan"]]

    def node(self):
        return self.cluster.objects("nodes")[0]

    def test_2_its_file_and_its_endpoint_work(self):
        self.cluster.wait_ready()
        self.assertEqual((self.apply(), self.site.holders()), (self.replaced, [CONTROL] if self.has_virtual_ip else []))
        self.assert_readable("old")

    def test_3_a_label_that_it_set_goes_with_its_line(self):
        self.assertIn("disk", self.node()["metadata"]["labels"])
        self.edit_file(machines=[self.site.machines[CONTROL]])
        self.assertEqual(self.apply(), ["set labels and taints; remove label disk"])
        self.assertNotIn("disk", self.node()["metadata"]["labels"])


class SecondReleaseSite(ReleasedSite, Sequences):
    commit, replaced = SECOND_RELEASE, ["replace the bridge network's timer"]


class SinceTheThird(ReleasedSite):
    def test_1_its_reboot_is_finished_and_its_cordon_removed(self):
        progress = ("get", "-n", "kube-system", "configmap", "kcluster-reboot")
        self.assertTrue(self.node()["spec"].get("unschedulable") and self.cluster.kubectl(*progress).ok)
        result(self.laptop, *REBOOT)
        self.assertFalse(self.node()["spec"].get("unschedulable") or self.cluster.kubectl(*progress).ok)

    def test_4_its_addon_is_pruned_and_the_file_that_it_replaced_comes_back(self):
        self.assertIn("of-the-addon", self.site.data())
        self.edit_file(addons=[], files=[])
        self.apply("--prune")
        self.assertNotIn("of-the-addon", self.site.data())
        self.assertEqual(self.control.read("/etc/motd"), b"the user's own\n")

    def test_5_its_recovery_is_continued_with_its_bucket_and_its_key(self):
        self.site.destroy(CONTROL)
        self.site.reinstall(CONTROL)
        self.site.protect(self.enterClassContext)
        self.start_from("recovery")
        bucket = f"store:{real_servers.BUCKET}/{PREFIX}"
        self.site.store.rclone("copy", str(self.recording.directory / "bucket"), bucket).check()
        self.edit_file(backup=self.site.document["backup"])
        self.assertEqual(len(result(self.laptop, "etcd", "backups", "--file", FILE)["backups"]), 1)
        self.assertIn("to complete it: kcluster etcd restore", self.laptop.exec(["kcluster", *APPLY]).err)
        result(self.laptop, *RESTORE)
        self.assert_readable("old", gone=["later"])

    def test_6_its_backup_in_the_bucket_restores_a_blank_machine(self):
        self.site.destroy(CONTROL)
        self.site.reinstall(CONTROL)
        (backup,) = (self.recording.directory / "bucket").glob(f"*.{self.encryption}")
        result(self.laptop, *RESTORE, f"s3://{real_servers.BUCKET}/{PREFIX}/{backup.name}")
        self.assert_readable("old", gone=["later"])


@real_servers.required
class ThirdReleaseSite(SinceTheThird, Sequences):
    commit, encryption = THIRD_RELEASE, "sealed"


class SinceTheFourth(SinceTheThird):
    encryption, has_virtual_ip = "age", False

    def test_1b_the_hook_that_was_due_has_run(self):
        sh(self.control, f"test -e {HOOKED}")
        self.assertNotIn("kcluster/after-ready-hooks-due", self.node()["metadata"]["annotations"])

    def test_2b_its_tunnel_and_its_balancer_run(self):
        sh(self.control, "ip -o link show type vxlan | grep ,UP; grep -q 127.0.0.1:7445 /etc/kubernetes/admin.conf")
        self.assertTrue(result(self.laptop, "check", "--file", FILE)["complete"])

    def test_7_its_backup_stays_in_the_history_that_it_noted(self):
        (marker,) = (self.recording.directory / "bucket/histories").iterdir()
        name, history, _ = marker.name.split("_")
        listed = result(self.laptop, "etcd", "backups", "--file", FILE)["backups"]
        self.assertEqual([each["history"] for each in listed if each["file"].endswith(name)], [history])

    def test_8_the_replicas_that_were_ready_before_its_drain_are_waited_for(self):
        self.site.destroy(CONTROL)
        self.site.reinstall(CONTROL)
        self.start_from("applied")
        await_control_plane(self.cluster)
        self.cluster.kubectl("taint", "node", CONTROL, "held:NoSchedule").check()
        self.cluster.kubectl("delete", "pods", "-n", "kube-system", "-l", "k8s-app=kube-dns", "--force").check()
        self.assertIn("coredns has 0 of 2 replicas ready", kcluster(self.laptop, *REBOOT, "--workload-timeout=5s").err)


@real_servers.required
class FourthReleaseSite(SinceTheFourth, Sequences):
    commit = FOURTH_RELEASE


class SinceTheFifth(SinceTheFourth):
    def test_1c_status_names_the_worker_that_missed_its_apply(self):
        self.assertIn(f"{WORKERS[0]}: it has missed changes", json.dumps(result(self.control, "status")))

    def test_4b_its_signed_bundle_has_the_same_packages_and_supplies_an_image_and_an_addon(self):
        created = json.loads(self.laptop.read("/root/site.json"))["bundle"]
        verified = result(self.laptop, "bundle", "verify", "site.tar", "--bundle-key", "sign.pub")["bundle"]
        self.assertEqual((verified["signature"], verified["systems"]), ("good", created["systems"]))
        self.edit_file(**WITH_BUNDLE)
        self.apply()
        self.assertIn("of-the-bundle", self.site.data())
        self.assertIn(BUNDLED_IMAGE, sh(self.control, "ctr -n k8s.io images ls -q"))


@real_servers.required
class FifthReleaseSite(SinceTheFifth, Sequences):
    commit = FIFTH_RELEASE


@real_servers.required
class SixthReleaseSite(SinceTheFifth, Sequences):
    commit = SIXTH_RELEASE
