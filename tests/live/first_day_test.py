"""What users' machines and networks lack, and what a Machines file adds to a node."""

import json
import re
import unittest
from pathlib import Path

import yaml

import real_servers
from kclab.settings import CONTROL, KUBERNETES, WORKERS
from kclab.shell import wait
from kclab.systems import BARE, System
from live.changes import kcluster, sh
from live.clusters import own_lab
from live.internet import DEBIAN_FROM_SERVER, Internet
from live.offline_site import OfflineSite, attempts_to_leave, remedy_in
from live.protected_site import FROM_FILE
from live.remedies import paste
from live.ssh_site import APPLY, Site
from live.systems_test import PREPARED
from servers import registry

# As a cloud does, it drops what is not addressed to the machine.
CLOUD = """nft -f - <<END
table netdev cloud {{ chain in {{ type filter hook ingress device {} priority 0; ip daddr 10.0.0.0/8 drop; }}; }}
END"""
RESERVED_PORTS = "net.ipv4.ip_local_reserved_ports"


class FirstDay(unittest.TestCase):
    """The tests build on each other."""

    @classmethod
    def setUpClass(cls):
        cls.site = Site(own_lab(cls, "livefirstday"), (CONTROL, WORKERS[0]))
        cls.control, cls.worker = cls.site.nodes
        for node in cls.site.nodes:
            sh(node, "/usr/local/lib/lab-modules")

    def generated_network(self):
        targets = [f"ubuntu@{node.address}" for node in self.site.nodes]
        text = kcluster(self.site.laptop, "config", "generate", "--accept-new-host-keys", *targets).check().out
        return next(yaml.safe_load_all(text))["podNetwork"]

    def refused_by_dry_run(self, **keys):
        before = self.site.document
        self.site.document = before | keys
        said = self.site.refused("--dry-run")
        self.site.document = before
        return said

    def test_1_generate_chooses_the_tunnel_where_the_network_drops_the_addresses_of_pods(self):
        self.assertEqual(self.generated_network(), "bridge")
        sh(self.worker, CLOUD.format(sh(self.worker, "ip route show default").split()[4]))
        self.addCleanup(sh, self.worker, "nft delete table netdev cloud")
        self.assertEqual(self.generated_network(), "vxlan")

    def test_2_without_a_name_server_and_a_default_route_the_remedies_lead_to_a_cluster(self):
        sh(self.control, "ip route del default; : >/etc/resolv.conf")
        sh(self.worker, "ip route del default; rm /etc/resolv.conf")
        said = self.site.refused()
        self.assertIn("/etc/resolv.conf has no name server", said)
        self.assertIn("nothing was changed", said)
        paste(self.control, re.search(r"NameServer: .*", said)[0])
        route = re.search(r"ServiceRoute: .*", said)[0]
        said = self.site.refused()
        self.assertIn(f"{self.worker.name}: preflight failed", said)
        paste(self.worker, re.search(r"NameServer: .*", said)[0])
        self.assertIn("check: the cluster works", self.site.run(*APPLY).check().out)
        reach_api = ["curl", "-k", "-m", "5", "https://10.96.0.1/livez"]
        self.assertFalse(self.worker.exec(reach_api).ok)
        paste(self.worker, route)
        self.assertEqual(self.worker.exec(reach_api).out, "ok")

    def test_3_a_dry_run_refuses_what_the_machines_cannot_get(self):
        self.assertIn("Unable to locate package nfs-comon", self.refused_by_dry_run(packages=["nfs-comon"]))
        self.assertIn("has no module iscsi_tpc", self.refused_by_dry_run(kernelModules=["iscsi_tpc"]))
        self.assertIn("has no setting vm.max_mapcount", self.refused_by_dry_run(sysctls={"vm.max_mapcount": 1}))
        self.assertIn("it lacks haproxy", self.refused_by_dry_run(packages=["haproxy"], install="nothing"))

    def test_4_packages_modules_and_sysctls_arrive_and_survive_a_reboot(self):
        self.site.document |= {
            "packages": ["keepalived", "awk"],
            "kernelModules": ["overlay"],
            "sysctls": {RESERVED_PORTS: "30000-32767", "net/ipv4/tcp_rmem": "4096  131072 8388608"},
        }
        self.assertIn(f"{self.worker.name}: install keepalived", self.site.apply())
        self.assertEqual(self.site.apply(), [])
        sh(self.worker, f"sysctl {RESERVED_PORTS}=1")
        self.assertEqual(self.site.apply(), [f"{self.worker.name}: configure the kernel: {RESERVED_PORTS}"])
        self.worker.kill()
        self.worker.up()
        self.worker.exec(["/lib/systemd/systemd-sysctl"])  # a boot runs it, but not in a container
        self.assertEqual(sh(self.worker, f"sysctl -n {RESERVED_PORTS}").strip(), "30000-32767")
        wait("sshd", 30, lambda: self.worker.exec(["systemctl", "is-active", "ssh"]).ok)
        printed = next(yaml.safe_load_all(sh(self.control, "kcluster config print machines")))
        self.assertEqual(printed["packages"], ["keepalived", "awk"])

    def test_5_a_value_that_the_kernel_refuses_changes_nothing_and_a_removed_key_leaves_no_file(self):
        state = f"sysctl {RESERVED_PORTS}; cat /etc/sysctl.d/zz-kcluster.conf"
        before = sh(self.control, state)
        self.site.document["sysctls"] = {RESERVED_PORTS: "31000", "net.ipv4.tcp_syncookies": "often"}
        self.assertIn("did not take net.ipv4.tcp_syncookies = often", self.site.refused())
        self.assertEqual(sh(self.control, state), before)
        del self.site.document["sysctls"]
        self.site.apply()
        sh(self.control, "test ! -e /etc/sysctl.d/zz-kcluster.conf; grep -x overlay /etc/modules-load.d/kcluster.conf")

    def test_6_the_renewal_timer_follows_the_file_and_runs(self):
        self.site.document["renewCertificates"] = True
        self.assertEqual(self.site.apply(), [f"{CONTROL}: schedule the renewal of certificates"])
        sh(self.control, "systemctl is-active kcluster-certs-renew.timer; systemctl start kcluster-certs-renew.service")
        self.site.document["renewCertificates"] = False
        self.site.apply("--on-purpose")
        self.assertFalse(self.control.exec(["systemctl", "cat", "kcluster-certs-renew.timer"]).ok)

    def anonymous_status(self):
        return sh(self.control, "curl -sk -o /dev/null -w %{http_code} https://127.0.0.1:6443/version")

    def test_7_a_running_cluster_gets_the_hardened_profile_and_can_leave_it(self):
        self.site.document["profile"] = "hardened"
        done = self.site.run(*APPLY).check()
        self.assertIn("`kubectl logs` and `exec` fail on each node until", done.err)
        self.assertIn("check: the cluster works", done.out)  # which reads logs through each verified kubelet
        self.assertEqual(self.anonymous_status(), "401")
        self.assertEqual(sh(self.control, "stat -c %a /etc/kubernetes/hardening/*").split(), ["600", "600"])
        sh(self.control, "test -s /var/log/kubernetes/audit/audit.log")
        sh(self.worker, "test -e /var/lib/kubelet/pki/kubelet-server-current.pem")
        self.assertEqual(self.site.apply(), [])
        del self.site.document["profile"]
        self.assertIn("check: the cluster works", self.site.run(*APPLY, "--on-purpose").check().out)
        self.assertEqual(self.anonymous_status(), "200")


class BareAndOnline(unittest.TestCase):
    def test_blank_machines_get_all_that_they_need_from_the_servers(self):
        lab = own_lab(type(self), "livebareonline")
        site = Site(lab, ())
        site.nodes = [site.enlist(lab.node(name).up(None, System(BARE, ssh=True))) for name in (CONTROL, WORKERS[0])]
        internet = Internet(self.addCleanup, lab, site.nodes)
        keyring = internet.publish_debian()
        internet.publish_packages(KUBERNETES)
        internet.publish_images(KUBERNETES)
        for node in site.nodes:
            node.push(keyring, "/etc/apt/trusted.gpg.d/lab.gpg")
            node.push(PREPARED, "/etc/containerd/config.toml")
            sh(node, DEBIAN_FROM_SERVER)
            self.assertEqual(node.exec(["which", "curl", "iptables", "containerd", "kubelet"]).out, "")
        site.document["install"] = "packages"
        done = site.run(*APPLY).check()
        self.assertIn("check: the cluster works", done.out)
        self.assertNotIn("iptables is missing", done.out + done.err)
        for node in site.nodes:
            sh(node, "iptables --list-rules")
        self.assertEqual(site.apply("--skip-check"), [])


@real_servers.required
class BareAndOffline(unittest.TestCase):
    def assert_a_hook_needs_its_image(self, site):
        image = "registry.k8s.io/example/migrate:2"
        hook = {"apiVersion": "v1", "kind": "Pod", "spec": {"containers": [{"name": "migrate", "image": image}]}}
        hook["metadata"] = {"name": "migrate", "annotations": {"helm.sh/hook": "pre-upgrade"}}
        site.laptop.push(Path(real_servers.from_conda("kubernetes-helm", "helm")), "/usr/local/bin/helm", "0755")
        site.laptop.push(b"{apiVersion: v2, name: shop, version: 1.0.0}", "/root/shop/Chart.yaml")
        site.laptop.push(b"{apiVersion: v1, kind: ConfigMap, metadata: {name: a} }", "/root/shop/templates/a.yaml")
        site.document["addons"] = [{"name": "shop", "chart": "./shop"}]
        site.apply("--skip-check")
        site.laptop.push(json.dumps(hook, indent=1).encode(), "/root/shop/templates/hook.yaml")
        said = site.refused()
        self.assertRegex(said, f"(?s)nothing was changed.*it needs the image {image}")
        registry.publish_small_image(site.internet.served, image)
        site.create_bundle(remedy_in(said))
        self.assertIn(f"{CONTROL}: load the bundle's images", site.apply("--dry-run"))

    def test_a_bundle_brings_libcurl_and_the_files_packages_for_a_hardened_cluster(self):
        site = OfflineSite(self.addCleanup, own_lab(type(self), "livebareoffline"), (CONTROL, WORKERS[0]))
        site.take_default_containerd()
        site.nodes[1].push(b'APT::Default-Release "bookworm";', "/etc/apt/apt.conf.d/99release")
        site.create_bundle()
        site.declines_firewall = False  # so that this bundle lacks its image, as those of 0.4.0 do
        self.assertIn("without a firewall for NetworkPolicies", " ".join(site.apply("--dry-run")))
        site.internet.publish_firewall()
        site.document |= {"packages": ["keepalived"], "profile": "hardened"}
        self.assertIn("it needs keepalived for debian-12/amd64", site.refused())
        site.create_bundle()
        done = site.run(*APPLY).check()
        self.assertIn("install libcurl4, containerd, kubelet", done.out)
        self.assertIn("check: the cluster works", done.out)
        self.assertEqual(site.cluster.read("get", "-A", "pods", "-o", "name").count("kcluster-firewall"), 2)
        self.assertNotIn("too old to pin", done.err)
        for node in site.nodes:
            sh(node, "which keepalived; which iptables; test -e /var/lib/kubelet/pki/kubelet-server-current.pem")
            self.assertRegex(sh(node, "containerd --version"), r" v2\.")
            self.assertEqual(attempts_to_leave(node), 0)
        self.assert_a_hook_needs_its_image(site)
        refused = site.run("reboot", *FROM_FILE, "--update", "--yes")
        self.assertEqual((refused.code, "a bundle has no updates" in " ".join(refused.err.split())), (2, True), refused)
