"""The cluster with kubespray's kubelet loses its control plane: as it is, without its CA's key, and with etcd as a
service."""

import re

from kclab.parts.versions import ETCD
from kclab.settings import CACHE, CONTROL
from kclab.shell import wait
from live.changes import kcluster, result, sh
from live.clusters import own_lab
from live.kubespray_crio_test import CONFIG, LAYOUT, SOCKET, SiteOfOne
from live.lost_control_plane import BACKUP, BY_HAND, MANIFESTS, WITH_FILE, LostControlPlane

ADDRESS, NEW_ADDRESS = "192.168.1.20", "192.168.1.30"
SETTINGS = f"""cd /etc/kubernetes; mv pki ssl; ln -s /etc/kubernetes/ssl pki
printf 'maxPods: 250\\nkubeReserved: {{cpu: 100m}}\\n' >>{CONFIG}; systemctl restart kubelet"""
ETCD_UNIT = """[Service]
ExecStart=/usr/local/bin/etcd --data-dir=/var/lib/etcd --listen-client-urls=https://127.0.0.1:2379 \
--advertise-client-urls=https://127.0.0.1:2379 --cert-file=/etc/ssl/etcd/server.crt \
--key-file=/etc/ssl/etcd/server.key --trusted-ca-file=/etc/ssl/etcd/ca.crt --client-cert-auth
"""
ETCD_FILES = ("ca.crt", "server.crt", "server.key")


class KubesprayRestored(LostControlPlane):
    name = CONTROL

    @classmethod
    def setUpClass(cls):
        cls.site = site = SiteOfOne(cls.addClassCleanup, own_lab(cls, "livesprayback"))
        sh(site.nodes[0], LAYOUT.replace(SOCKET, "/run/containerd/containerd.sock"))
        sh(site.nodes[0], SETTINGS)
        site.cluster.read("create", "configmap", "orders")
        capacity = ("get", "node", CONTROL, "-o", "jsonpath={.status.capacity.pods}")
        wait("the kubelet's settings", 90, lambda: site.cluster.read(*capacity) == "250", 1)

    def test_1_by_hand_at_its_old_address_it_has_its_own_unit_and_settings(self):
        self.assertEqual(self.back_up(), [])
        node = self.replace_machine(CONTROL, ADDRESS)
        restored = result(node, *BY_HAND)["restored"]
        self.assertRegex("\n".join(restored["changes"]), "(?s)runs /usr/bin/kubelet.*10-kubeadm.conf is switched off")
        self.assertEqual(restored["problems"], [])
        self.assert_runs_as_before(CONTROL)
        self.assertEqual(sh(node, "realpath /etc/kubernetes/pki"), "/etc/kubernetes/ssl\n")
        sh(node, "test -L /var/lib/kubelet/pki/kubelet-client-current.pem")
        self.site.cluster.wait_ready()

    def test_2_with_the_file_it_gets_a_new_name_and_address(self):
        self.back_up()
        self.replace_machine("cka-control2", NEW_ADDRESS)
        self.site.drive(*WITH_FILE)
        self.assert_runs_as_before("cka-control2")
        self.site.cluster.connect()
        self.site.cluster.wait_ready()

    def test_3_by_hand_at_a_new_address_an_endpoint_that_does_not_answer_is_named_and_replaced(self):
        self.back_up()
        node = self.replace_machine("cka-control2", ADDRESS)
        unknown = kcluster(node, *BY_HAND, "--control-plane-endpoint=api.corp")
        self.assertIn("endpoint api.corp does not resolve", unknown.err)
        sh(node, "test ! -e /etc/kubernetes/admin.conf")
        dead = kcluster(node, *BY_HAND, "--control-plane-endpoint=192.168.1.77")
        self.assertIn("endpoint 192.168.1.77:6443 does not answer", dead.err)
        self.assertNotIn("restored", dead.out)
        sh(node, re.search("`(echo .*hosts)`", unknown.err)[1])
        kcluster(node, *BY_HAND, "--control-plane-endpoint=api.corp").check()
        self.assert_runs_as_before("cka-control2")
        self.assertIn("api.corp:6443", kcluster(node, "join-command").check().out)

    def test_4_without_the_cas_key_it_comes_back_only_as_it_was_and_the_backup_says_so(self):
        sh(self.control, "rm /etc/kubernetes/pki/ca.key")
        sh(self.control, f"sed -i /cluster-signing/d {MANIFESTS}/kube-controller-manager.yaml")
        pod = ("-n", "kube-system", "get", "pod", f"kube-controller-manager-{self.name}", "-o", "yaml")
        wait("the controller manager", 120, lambda: "cluster-signing" not in self.kubectl(*pod), 1)
        says = f"needs the name cka-control2 and the address {ADDRESS}"
        self.assertRegex("".join(self.back_up()), says)
        self.assertIn(says, kcluster(self.control, "etcd", "verify", BACKUP).check().err)
        drilled = kcluster(self.control, "etcd", "drill", BACKUP).check()
        self.assertIn(says, drilled.err)
        self.assertNotIn("the backup can be restored", drilled.out)
        self.replace_machine("cka-control2", NEW_ADDRESS)
        self.assert_refused_untouched(f"(?s)lacks its CA's key.*restore with the name cka-control2 at {ADDRESS}")
        self.assertIn("lacks its CA's key", self.site.run(*WITH_FILE, "--dry-run").err)
        kcluster(self.replace_machine("cka-control2", ADDRESS), *BY_HAND).check()
        self.assert_runs_as_before("cka-control2")

    def install_etcd(self, certificates):
        for name in ("etcd", "etcdutl"):
            self.control.push(CACHE / f"bin/etcd-{ETCD}/{name}", f"/usr/local/bin/{name}", "0755")
        for name, content in certificates.items():
            self.control.push(content, f"/etc/ssl/etcd/{name}", "0600")
        self.control.push(ETCD_UNIT.encode(), "/etc/systemd/system/etcd.service")
        sh(self.control, "systemctl daemon-reload; systemctl start etcd")
        wait("etcd", 60, lambda: "2379" in sh(self.control, "ss -ltn"), 0.5)

    def test_5_an_empty_external_etcd_is_refused_until_it_has_the_data(self):
        certificates = {name: self.control.read(f"/etc/kubernetes/pki/etcd/{name}") for name in ETCD_FILES}
        sh(self.control, f"rm {MANIFESTS}/etcd.yaml")
        wait("the end of etcd's pod", 60, lambda: not self.control.exec(["pgrep", "-x", "etcd"]).ok, 1)
        self.install_etcd(certificates)
        sh(self.control, "pkill -9 kube-apiserver")
        self.assertIn("is external", "".join(self.back_up()))
        node = self.replace_machine("cka-control2", ADDRESS)
        self.install_etcd(certificates)
        remedy = self.assert_refused_untouched("(?s)external etcd at .* is empty.*etcdutl snapshot restore")
        self.assertIn("is empty", self.site.run(*WITH_FILE).err)
        extract, restore = (re.search(f"`({name} [^`]*snapshot.db)`", remedy)[1] for name in ("tar", "etcdutl"))
        sh(node, "systemctl stop etcd; rm -r /var/lib/etcd/member")
        sh(node, f"cd /root; {extract}; {restore} --data-dir /var/lib/etcd")
        self.install_etcd(certificates)
        self.site.drive(*WITH_FILE)
        self.assert_runs_as_before("cka-control2")
        sh(node, f"test ! -e /member; test ! -e {MANIFESTS}/etcd.yaml")
