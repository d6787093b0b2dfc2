"""A whole recovery onto a spare machine, beside the cluster that goes on running."""

import json

import real_servers
from kclab import web
from kclab.cluster import Cluster
from kclab.parts.images import WEB_TAG
from kclab.settings import CONTROL
from kclab.shell import wait
from live.apply_together_test import ENCRYPTED
from live.changes import kcluster, result, sh
from live.protected_site import PREFIX, SPARE_FILE
from live.recovery_test import Recovering, webhook
from live.ssh_site import VIRTUAL_IP

ON_SPARE = ["--file", SPARE_FILE, "--accept-new-host-keys"]
RESTORE_ON_SPARE = ["etcd", "restore", *ON_SPARE, "--yes"]
REHEARSE = [*RESTORE_ON_SPARE, "--rehearsal"]
LABELS = {"app": "everywhere"}
POD = {
    "tolerations": [{"operator": "Exists"}],
    "terminationGracePeriodSeconds": 0,
    "containers": [{"name": "web", "image": WEB_TAG, "imagePullPolicy": "Never"}],
}
EVERYWHERE = {
    "apiVersion": "apps/v1",
    "kind": "DaemonSet",
    "metadata": {"name": "everywhere", "namespace": "kube-system"},
    "spec": {"selector": {"matchLabels": LABELS}, "template": {"metadata": {"labels": LABELS}, "spec": POD}},
}
# It is Pending in the backup, and fits only the spare machine.
WAITING = {
    "apiVersion": "v1",
    "kind": "Pod",
    "metadata": {"name": "waiting"},
    "spec": POD | {"nodeSelector": {"kubernetes.io/hostname": "cka-control2"}},
}


@real_servers.required
class Rehearsal(Recovering):
    @classmethod
    def setUpClass(cls):
        cls.begin("liverehearsal", (CONTROL, "cka-worker1"))
        site = cls.site
        site.document["endpoint"] = {"virtualIP": VIRTUAL_IP}
        site.document["backup"]["keep"] = 2
        site.settings = ENCRYPTED.replace("apiServer:", f"apiServer:\n  certSANs: [{VIRTUAL_IP}]")
        site.apply()
        cls.original, cls.worker = site.nodes
        cls.spare = site.reinstall("cka-control2", "192.168.1.30")
        cls.spare_line = site.machines.pop(cls.spare.name)
        cls.copy = Cluster(site.lab, cls.spare)
        for node in (*site.nodes, cls.spare):
            web.bring(node)
        for item in (EVERYWHERE, WAITING, webhook(["nodes"], ["DELETE"])):
            web.apply(site.first, item)
        wait("the worker's pod", 120, lambda: cls.worker.exec(["pgrep", "-x", "web"]).ok, 1)

    def the_originals(self):
        config = json.loads(self.site.kubectl("config", "view", "--minify", "--raw", "-o", "json"))
        nodes = [each["metadata"]["uid"] for each in self.site.first.objects("nodes")]
        members = result(self.original, "etcd", "members")["members"]
        worker = sh(self.worker, "pgrep -x 'kubelet|web'; sha256sum /etc/kubernetes/kubelet.conf")
        return config, nodes, members, worker, self.site.holders(), self.site.store.names(PREFIX), self.site.data()

    def assert_nothing_was_sent(self):
        for node in (self.original, self.worker):
            self.assertRegex(sh(node, "iptables -nvxL INPUT | grep spares"), r"^ +0 +0 ")

    def test_1_machines_of_the_original_are_refused(self):
        type(self).backed_up = self.back_up("first")
        for lines, reason in (
            ([self.site.machines[CONTROL]], "the original cluster uses its address"),
            ([self.spare_line | {"name": CONTROL}], "has a node of this name"),
            ([self.spare_line, {"name": "off", "address": "192.168.1.31", "role": "worker"}], "cannot be reached"),
        ):
            self.site.write_spare_file(*lines)
            self.assertIn(reason, kcluster(self.site.laptop, *REHEARSE).err)
        self.addCleanup(setattr, self.site, "settings", usual := self.site.settings)
        servers = f"extraArgs: [{{name: etcd-servers, value: 'https://{self.original.address}:2379'}}, "
        self.site.settings = usual.replace("extraArgs: [", servers)
        self.site.write_spare_file(self.spare_line)
        self.assertIn("would write to the original's etcd", kcluster(self.site.laptop, *REHEARSE).err)
        self.site.settings = usual
        self.site.write_spare_file(self.spare_line)
        self.assertIn("add --rehearsal", kcluster(self.site.laptop, *RESTORE_ON_SPARE).err)
        self.assertIn("no virtual IP", kcluster(self.site.laptop, *REHEARSE, "--dry-run").check().out)
        sh(self.spare, "test ! -e /etc/kubernetes/pki")

    def test_2_the_copy_has_the_data_and_sends_the_original_nothing(self):
        before = self.the_originals()
        for node in (self.original, self.worker):
            sh(node, "iptables -I INPUT -s 192.168.1.30/31 -p tcp -m comment --comment spares")
        done = result(self.site.laptop, *REHEARSE)
        self.assertEqual(self.the_originals(), before)
        secret = self.copy.objects("secrets")[0]
        self.assertEqual((secret["metadata"]["uid"], secret["data"]), self.backed_up["first"])
        self.assertEqual(done["rehearsal"]["objects"]["daemonsets"], {"inBackup": 2, "inCopy": 2})
        self.assertEqual(done["rehearsal"]["secretsRead"], len(self.copy.objects("secrets", "-A")))
        self.assertEqual(done["kubeconfig"]["context"], "kubernetes-rehearsal")
        self.assertEqual([each["metadata"]["name"] for each in self.copy.objects("nodes")], [self.spare.name])
        for holder, kind in (("everywhere", "daemonset"), ("waiting", "pod")):
            events = ("get", "events", "-A", f"--field-selector=involvedObject.name={holder}")
            wait(f"the refusal of the {kind}", 120, lambda at=events: "rehearsal" in self.copy.kubectl(*at).out, 1)
        wait("kube-proxy", 120, lambda: self.spare.exec(["pgrep", "-x", "kube-proxy"]).ok, 1)
        self.assertFalse(self.spare.exec(["pgrep", "-x", "web"]).ok)
        self.assert_nothing_was_sent()

    def test_3_later_commands_keep_the_copy_away_from_the_original(self):
        before = self.the_originals()
        self.assertEqual(result(self.site.laptop, "apply", *ON_SPARE, "--yes")["plan"], [])
        self.assertIn("runs a rehearsal", kcluster(self.site.laptop, "etcd", "backup", *ON_SPARE).err)
        for again in (RESTORE_ON_SPARE, REHEARSE):
            self.assertIn(f"kcluster reset --file {SPARE_FILE}", kcluster(self.site.laptop, *again).err)
        self.site.write_spare_file(self.spare_line, self.site.machines[CONTROL])
        for words in (["apply"], ["reset"]):
            self.assertIn("it runs a rehearsal, but", kcluster(self.site.laptop, *words, *ON_SPARE, "--yes").err)
        self.site.write_spare_file(self.spare_line)
        self.assertNotIn("kcluster-etcd-backup", sh(self.spare, "ls /etc/systemd/system"))
        kcluster(self.site.laptop, "reset", *ON_SPARE, "--yes").check()
        self.assertEqual(sh(self.spare, "find /etc/kubernetes /var/lib/kcluster /var/lib/etcd -type f || true"), "")
        self.assertEqual(self.the_originals(), before)

    def test_4_the_workloads_start_if_asked_for_and_a_second_control_plane_joins_only_the_copy(self):
        self.site.kubectl("delete", "validatingwebhookconfiguration", "lost")
        self.site.await_health()
        self.back_up("second")
        second = self.site.reinstall("cka-control3", "192.168.1.31")
        self.site.write_spare_file(self.spare_line, self.site.machines.pop(second.name))
        before = self.the_originals()
        sh(self.original, "iptables -Z INPUT")
        done = kcluster(self.site.laptop, *REHEARSE, "--start-workloads").check()
        self.assertRegex(done.out, r"(?s)THE WORKLOADS START.*the cluster works.*the recovery took \d.*to remove it")
        wait("both pods", 120, lambda: self.spare.exec(["pgrep", "-cx", "web"]).out == "2\n", 1)
        self.assertNotRegex(sh(second, "ls /etc/systemd/system"), "virtual-ip|etcd-backup")
        self.assert_nothing_was_sent()
        self.assertEqual(self.the_originals(), before)
