"""Each page of docs/guides, and the run that the README's pictures show."""

import re
import tempfile
from pathlib import Path

import real_servers
from kclab import cni
from kclab.cluster import Cluster, configured
from kclab.parts.chosen import CURRENT
from kclab.seed import sandbox
from kclab.settings import CONTROL, CONTROL_PLANES, REPOSITORY
from kclab.shell import wait
from live.apply_test import spoiled
from live.changes import kcluster, sh
from live.consoles import DOCS
from live.external_etcd import ENDPOINTS, ExternalEtcd
from live.guide import RECORD, Guide
from live.internet import Internet
from live.join_external_etcd_test import CLIENT
from live.network_manifests_test import REPLACED, RESOURCES
from live.protected_site import FROM_FILE, RESTORE
from live.recording import picture, screen_text
from live.recovery_test import TIMER, Recovering
from live.ssh_site import APPLY, FILE, VIRTUAL_IP

THREE = (CONTROL, "cka-worker1", "cka-worker2")


class ThreeMachines(Guide):
    """The CKA guide's joins, in a cluster that was created with Calico's manifests. cka_test.py has the other steps."""

    def test_the_guide(self):
        self.boot("guidethree", THREE)
        self.open("../pod-network.md")
        control, lab = self.site.nodes[0], self.site.lab
        operator = Path(__file__).with_name("stand_in_calico.yaml").read_text().replace("@pause@", sandbox(control))
        internet = Internet(self.addClassCleanup, lab, [control])
        urls = re.findall(r"https://raw\S+", self.page.read_text())
        for url, content in zip(urls, (operator.encode(), RESOURCES), strict=True):
            internet.publish(url, content)
        control.push(configured(control, CURRENT), "/root/lab.yaml")
        self.in_lab = {"--pod-network-cidr 10.244.0.0/16": "--config lab.yaml"}
        created = "\n".join(self.follow("Your own manifests")[-1])
        self.assertIn(REPLACED, created)
        self.assertIn("Your Kubernetes control plane is ready.", created)
        sh(control, "mkdir -p ~/.kube && cp /etc/kubernetes/admin.conf ~/.kube/config")
        self.open("cka.md")
        self.unread = {title: self.unread[title] for title in ("3. Join the workers", "4. Look at the cluster")}
        self.follow("3. Join the workers")
        for item in self.site.cluster.objects("nodes"):  # the stand-in serves only the control plane
            node = lab.node(item["metadata"]["name"])
            lab.route(node, item["spec"]["podCIDR"])
            if node.name != CONTROL:
                cni.write(node, item["spec"]["podCIDR"])
        self.site.cluster.wait_settled()
        # On a busy machine, the verdict follows "still checking".
        self.assertIn("cluster health: healthy", self.follow("4. Look at the cluster")[-1])


class VirtualAddress(Guide):
    def move_address_to_first(self):
        """Any control plane may hold it after `apply`. On the page, the first one does."""
        others = [self.site.lab.node(name) for name in CONTROL_PLANES[1:]]
        for node in others:
            sh(node, "systemctl stop kcluster-virtual-ip-sync.timer kcluster-virtual-ip")
        wait("the virtual IP on the first", 30, lambda: self.site.holders() == [CONTROL])
        for node in others:
            sh(node, "systemctl start kcluster-virtual-ip-sync.timer kcluster-virtual-ip")

    def test_the_guide(self):
        self.boot("guidevip", (*CONTROL_PLANES, "cka-worker1"))
        self.open("virtual-ip.md")
        self.follow("Create the cluster")
        self.assertEqual(len(self.site.holders()), 1)
        self.move_address_to_first()
        self.site.nodes[0].kill()
        wait("the failover", 60, lambda: self.site.first.kubectl("create", "configmap", "failover").ok, 1)
        self.follow("When a control plane fails")


class LoadBalancer(Guide):
    def test_the_guide_and_a_restore_by_hand(self):
        self.boot("guidelb", CONTROL_PLANES)
        self.open("load-balancer.md")
        self.site.lab.balancer().up_with(re.search(r"(?s)```haproxy\n(.*?)```", self.page.read_text())[1])
        self.follow("2. Create the first control plane")
        self.follow("3. Join the other control planes")
        self.site.cluster.wait_settled()

        self.open("restore-by-hand.md")
        del self.unread["One control plane"]  # recipes_test.py runs it
        first, *others = self.site.nodes
        sh(first, "kcluster etcd backup /root/monday.tar")
        self.site.cluster.kubectl("create", "configmap", "later").check()
        self.follow("1. Plan the restore")
        for node in others:
            for path in ("/root/monday.tar", "/root/restore.json"):
                node.push(first.read(path), path, "0600")
        stopped = self.follow("2. Stop all control planes")
        self.in_lab = {f"RECEIPT{number}": lines[-1] for number, lines in enumerate(stopped, 1)}
        self.follow("3. Build the data")
        self.follow("4. Start all control planes", at_once=3)
        self.site.await_health()
        self.assertIn("NotFound", self.site.cluster.kubectl("get", "configmap", "later").err)


class WithExternalEtcd(Guide):
    def test_the_guide(self):
        self.boot("guideetcd", CONTROL_PLANES[:2])
        self.open("external-etcd.md")
        self.site.lab.balancer().up(self.site.nodes)
        etcd = ExternalEtcd(self.site.lab, Path(self.enterContext(tempfile.TemporaryDirectory())))
        self.addCleanup(etcd.down)
        etcd.up()
        for path, name in CLIENT.items():
            self.site.nodes[0].push(etcd.folder / name, path, "0600")
        self.in_lab = {f"https://etcd{number}.example.com:2379": url for number, url in enumerate(ENDPOINTS, 1)}
        for title in list(self.unread):
            self.follow(title)
        self.assertEqual(etcd.keys("/registry/minions/"), [f"/registry/minions/{name}" for name in CONTROL_PLANES[:2]])


@real_servers.required
class Recovery(Guide, Recovering):
    def lose(self, *names):
        self.site.destroy(*names)
        for name in names:
            self.site.reinstall(name)

    def back_up(self, label):
        """Returns the data with the changes after the backup, which a restore onto blank machines includes."""
        super().back_up(label)
        sh(self.site.first.control, "for run in 1 2 3; do systemctl start kcluster-etcd-changes.service; done")
        return self.site.data()

    def lose_two_while_the_first_lags_behind(self):
        first, *others = self.site.named("control-plane")
        older = self.site.drive("etcd", "backups", "--file", FILE)["backups"][-1]["file"]
        rule = "INPUT -p tcp -m multiport --ports 2379,2380 -j REJECT --reject-with tcp-reset"
        write = ["annotate", "namespace/default", "written=later", "--overwrite", "--request-timeout=10s"]
        with spoiled(first, f"iptables -I {rule}", f"iptables -D {rule}"):
            wait("a write without it", 120, lambda: Cluster(self.site.lab, others[0]).kubectl(*write).ok, 2)
            sh(others[0], f"touch /var/lib/kcluster/backup-due; {TIMER}")
            self.site.destroy(*(node.name for node in others))
        self.assert_all_name(f"members that are left: kcluster etcd restore --file {FILE} --destroyed cka-control2,")
        for node in others:
            self.site.reinstall(node.name)
        for source, newer in (("--from-member", "the backup of"), (older, f"{first.name} has revision")):
            self.assertIn(newer, self.site.drive(*RESTORE, source, "--dry-run")["recovery"]["newerData"])

    def assert_all_come_back_with_another_virtual_ip(self):
        backed_up = self.back_up("last")
        self.lose(*self.site.machines)
        self.site.document["endpoint"] = {"virtualIP": "192.168.1.11"}
        self.assertIn("to bring that cluster back instead", self.site.run(*APPLY, "--dry-run").err)
        # The kubeconfig follows only the file that it was saved with to a new address.
        self.type("laptop", f"sed -i s/{VIRTUAL_IP}/192.168.1.11/ cluster.yaml")
        self.type("laptop", "kcluster etcd restore --file cluster.yaml --yes")
        self.assertEqual(self.site.data(), backed_up)
        self.assert_whole()

    def test_the_guide(self):
        self.boot("guideloss", (*CONTROL_PLANES, "cka-worker1"))
        self.open("recovery.md")
        site, worker = self.site, self.site.nodes[-1]
        site.protect(self.enterContext, changes=True)
        site.document["backup"]["destination"] = f"s3://{real_servers.BUCKET}/prod"
        site.without, site.declines_firewall = ("encryptionAlgorithm",), False
        site.document["endpoint"] = {"virtualIP": VIRTUAL_IP}
        self.in_lab = {"https://minio.example.com": site.store.url, "s3://backups/": f"s3://{real_servers.BUCKET}/"}
        self.follow("Prepare")
        self.assertEqual(site.apply("--dry-run"), [], "the test's file differs from the guide's")
        data, pod = site.data(), site.run_workload(worker)
        site.drive("etcd", "backup", *FROM_FILE)
        del site.machines[site.reinstall("spare", "192.168.1.30").name]
        self.follow("Rehearse")
        site.destroy("spare")
        for title, lost in (("Data was deleted by mistake", ()), ("One machine is lost", CONTROL_PLANES[2:])):
            self.lose(*lost)
            self.follow(title)
            self.assertEqual((site.data(), sh(worker, "pgrep -x web")), (data, pod), title)
        with site.writing("before-the-loss") as acknowledged:
            pass
        self.lose_two_while_the_first_lags_behind()
        self.follow("etcd has lost its quorum")
        self.assert_kept(acknowledged)
        self.assert_whole()
        data = self.back_up("after-the-loss")
        self.lose(*CONTROL_PLANES)
        self.follow("All control planes are lost")
        self.assertEqual((site.data(), sh(worker, "pgrep -x web")), (data, pod))
        self.assert_all_come_back_with_another_virtual_ip()


class LeakedKey(Guide):
    def test_the_guide(self):
        self.boot("guideleak", THREE[:2])
        self.open("leaked-ca-key.md")
        self.site.apply()
        sh(self.site.laptop, "cp /root/machines.yaml /root/cluster.yaml")
        control = self.site.nodes[0]
        sh(control, "cp /etc/kubernetes/admin.conf /root/old.conf")
        for title in list(self.unread):
            self.follow(title)
        self.assertIn("cka-worker1", sh(control, "kcluster check"))


class ReadmePictures(Guide):
    def show(self, name, title, *typed):
        written = "\r\n".join(f"\033[34m{node}# {line}\033[0m\r\n{output}" for node, line, output in typed)
        if RECORD:
            (DOCS / "images" / name).write_text(picture(written.rstrip(), title))
        return screen_text(written)

    def typed(self, node, line, fails=False):
        return node, line, self.type(node, line, fails)

    def test_a_file_becomes_a_cluster_and_doctor_finds_a_fault(self):
        self.boot("guidepics", THREE)
        example = re.sub(r"(?m)^#.*\n", "", (REPOSITORY / "examples/three-machines.yaml").read_text())
        self.create("laptop", "cluster.yaml", example)
        shown = self.show(
            "apply.svg",
            "kcluster apply turns one file into a cluster",
            ("laptop", "cat cluster.yaml", example.replace("\n", "\r\n")),
            self.typed("laptop", "kcluster apply -f cluster.yaml --yes"),
            self.typed("laptop", "kubectl get nodes"),
        )
        self.assertEqual(len(re.findall(r"(?m)^cka-\w+ +Ready", shown)), 3)
        control = self.site.nodes[0]
        sh(control, "mv /etc/kubernetes/manifests/kube-scheduler.yaml /root")
        wait("the scheduler's end", 60, lambda: not control.exec(["pgrep", "-x", "kube-scheduler"]).ok, 1)
        shown = self.show("doctor.svg", "kcluster doctor finds a fault", self.typed(CONTROL, "kcluster doctor", True))
        sh(control, re.search(r"remedy: +`(.*?)`", shown)[1])
        wait("a healthy node", 60, lambda: kcluster(control, "doctor").ok, 1)
