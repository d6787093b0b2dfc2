"""A control plane and a worker from a Machines file that uses every key, and the commands that take such a file.
Other classes try each key's faults."""

import base64
import json
import re
from pathlib import Path

import yaml

import real_servers
from kclab import registry, web
from kclab.cluster import Cluster
from kclab.parts import addons
from kclab.parts.images import WEB_TAG
from kclab.seed import bring_archive, sandbox
from kclab.settings import CACHE, CONTROL, GATEWAY, KUBERNETES, REPOSITORY, WORKERS
from kclab.shell import run, wait
from kclab.systems import BARE, System
from live.addons_test import config_map
from live.changes import kcluster, result, sh
from live.clusters import own_lab
from live.downloads_test import MANIFEST, PROXY_LOGIN
from live.every_key_addons import NamedAddons
from live.first_day_test import RESERVED_PORTS
from live.internet import NAMES, Internet
from live.lived_in import item, workload
from live.network_move_test import OnTheBuiltinNetwork
from live.protected_site import FROM_FILE, RESTORE, SPARE_FILE, ProtectedSite
from live.recovery_test import TIMER
from live.shared_cluster import SharedCluster
from live.ssh_site import APPLY, FILE
from live.systems_test import PREPARED
from live.upkeep_test import BOOT_ID, REBOOT, ROTATE

HERE = Path(__file__).parent
WORKER, LATE_WORKER = WORKERS
BACKUP = "/root/backup.tar"
LOGIN = base64.b64encode(f"{registry.USER}:{registry.PASSWORD}".encode()).decode()
PASSWORDS = (PROXY_LOGIN[1], registry.PASSWORD, LOGIN)
PHASE = """{apiVersion: kcluster.dev/v1alpha1, kind: Phase, name: own, command: join, before: kubelet-start,
run: touch /root/phase-ran}"""
# The keys that do not go with the others, and the class that has each.
ELSEWHERE = {
    "endpoint": "HighAvailability",
    "bundle": "BareAndOffline",
    "runtime": "OfflineCrio",
    "containerdVersion": "Inherited",
    "intermediateVersions": "OldClusterOfOne",
    "drainForPatches": "Journey",
    "networkPolicies": "Firewall",
    "notify": "SecondYear",
    "users": "Team",
}


def keys():
    _, hooks = re.findall(r"(?s)```yaml\n(.*?)```", (REPOSITORY / "docs/guides/own-phases.md").read_text())
    return yaml.safe_load(hooks) | {
        "install": "packages",
        "podNetwork": "vxlan",
        "tunnelChecksumOffload": False,
        "profile": "hardened",
        "renewCertificates": True,
        "encryptSecrets": True,
        "monitor": True,
        "backup": {"directory": "/var/backups", "drill": True},
        "packages": ["keepalived"],
        "kernelModules": ["overlay"],
        "sysctls": {RESERVED_PORTS: "30000-32767"},
        "kubelet": [{"role": "worker", "settings": {"maxPods": 42}}],
        "files": [{"path": "/etc/banner", "content": "hi\n", "mode": "0640", "owner": "ubuntu:adm", "role": "worker"}],
        "addons": [
            {"name": "downloaded", "manifests": MANIFEST},
            {"name": "shop", "chart": "./chart", "namespace": "shop", "values": {"greeting": "hello"}},
        ],
        "proxy": {
            "http": f"http://{GATEWAY}:3128",
            "credentials": {"username": PROXY_LOGIN[0], "passwordFile": "proxy.password"},
        },
    }


class SiteWithProxyMode(ProtectedSite):
    mode = "iptables"

    def write(self):
        super().write()
        kind = "kind: KubeProxyConfiguration\n"
        self.laptop.push(self.laptop.read(FILE).decode().replace(kind, f"{kind}mode: {self.mode}\n").encode(), FILE)


class Keys:
    def max_pods(self, node):
        return int(self.cluster.read("get", "node", node.name, "-o", "jsonpath={.status.capacity.pods}"))

    def assert_is_set_up_as_a_worker(self, node):
        sh(node, "which keepalived; grep -x overlay /etc/modules-load.d/kcluster.conf")
        self.assertEqual(sh(node, f"sysctl -n {RESERVED_PORTS}"), "30000-32767\n")
        self.assertEqual(sh(node, "stat -c '%a %U:%G' /etc/banner; cat /etc/banner"), "640 ubuntu:adm\nhi\n")
        self.assertEqual(self.max_pods(node), 42)
        self.assertIn("127.0.0.1:7445", sh(node, "cat /etc/kubernetes/kubelet.conf"))

    def test_no_key_of_the_schema_is_left_out(self):
        kinds = json.loads(sh(self.control, "kcluster config print schema"))["allOf"]
        (machines,) = (each["then"]["properties"] for each in kinds if "Machines" in json.dumps(each["if"]))
        self.assertEqual(machines.keys() - self.site.document.keys(), {"apiVersion", "kind", "machines", *ELSEWHERE})

    def test_a_second_run_changes_nothing(self):
        self.assertEqual(self.site.run(*APPLY).check().out, "no changes\n")

    def test_each_machine_has_what_the_file_selects_for_it(self):
        self.assert_is_set_up_as_a_worker(self.worker)
        self.assertEqual((self.max_pods(self.control), self.control.exec(["ls", "/etc/banner"]).ok), (110, False))
        self.assertEqual(self.cluster.read("get", "nodes", "-l", "disk=ssd", "-o", "name"), f"node/{WORKER}\n")
        self.assertIn("tx-checksum-ip-generic: off", sh(self.worker, "ethtool -k kcluster-vxlan"))
        sh(self.worker, "test -e /root/phase-ran")

    def test_the_cluster_is_hardened(self):
        self.assertEqual(
            sh(self.control, "curl -sk -o /dev/null -w %{http_code} https://127.0.0.1:6443/version"), "401"
        )
        sh(self.control, "test -s /var/log/kubernetes/audit/audit.log")
        sh(self.worker, "test -e /var/lib/kubelet/pki/kubelet-server-current.pem")

    def test_the_timers_renew_back_up_and_drill(self):
        sh(self.control, "systemctl is-active kcluster-certs-renew.timer kcluster-etcd-backup.timer")
        sh(self.control, f"systemctl start kcluster-certs-renew.service; {TIMER}; ls /var/backups/kcluster-*.tar")
        metrics = sh(self.control, "kcluster status -o prometheus")
        self.assertEqual(re.findall(r"(?m)^kcluster_last_(\w+)_timestamp", metrics), ["backup", "drill"])

    def test_the_addons_are_ready_and_follow_their_sources(self):
        def greeting():
            return self.cluster.read("-n", "shop", "get", "configmap/shop", "-o", "jsonpath={.data.greeting}")

        ready = self.cluster.read("-n", "shop", "get", "deployment/shop", "-o", "jsonpath={.status.readyReplicas}")
        self.assertEqual((ready, greeting(), self.site.data()["downloaded"][1]), ("1", "hello", {"a": "1"}))
        self.internet.publish(MANIFEST, json.dumps(config_map("downloaded", "2")).encode())
        self.site.document["addons"][1]["values"]["greeting"] = "again"
        self.site.apply("--skip-check")
        self.assertEqual((greeting(), self.site.data()["downloaded"][1]), ("again", {"a": "2"}))

    def test_a_blank_machine_joins_through_the_proxy_and_the_mirror_and_keeps_no_password_when_it_leaves(self):
        node = self.site.enlist(self.site.lab.node(LATE_WORKER).up(None, System(BARE, ssh=True, tools=True)))
        self.addCleanup(node.forget)
        self.addCleanup(self.site.machines.pop, node.name, None)
        self.prepare(node)
        node.push(PREPARED, "/etc/containerd/config.toml")
        self.internet.publish_packages(KUBERNETES)
        done = self.site.run(*APPLY, "-v", "1").check()
        self.assertIn("check: the cluster works", done.out)
        self.assertIn("CONNECT pkgs.k8s.io:443", self.proxy_log.read_text())
        self.assert_is_set_up_as_a_worker(node)
        kcluster(node, "doctor", "--to", "/root/support.tar")
        shown = done.out + done.err + sh(node, "journalctl; cat /var/log/kcluster/*; tar -xOf /root/support.tar")
        self.assertEqual([each for each in PASSWORDS if each in shown], [])

        del self.site.machines[node.name]
        self.site.kubectl("label", "node", node.name, "kcluster.dev/unmanaged=true")
        self.assertEqual(self.site.apply("--prune", "--dry-run"), [])
        self.site.kubectl("label", "node", node.name, "kcluster.dev/unmanaged-")
        node.push("\n".join(PASSWORDS).encode(), "/root/passwords")
        search = "grep -rlsFf /root/passwords /etc /var/*/kcluster /run/kcluster || true"
        self.assertNotEqual(sh(node, search), "")
        self.site.apply("--prune", "--skip-check")
        self.assertEqual((sh(node, search), len(self.cluster.objects("nodes"))), ("", 2))

    def test_an_addon_needs_only_its_name(self):
        bring_archive(self.worker, CACHE / addons.IMAGES / "metrics-server.tar")
        self.site.document["addons"].append("metrics-server")
        self.site.apply("--skip-check")
        wait("kubectl top", 120, lambda: "Mi" in self.cluster.kubectl("top", "nodes").out, 2)

    def test_keys_leave_the_file_while_the_worker_is_off_and_one_apply_catches_it_up(self):
        self.worker.down()
        for key in ("addons", "files", "kubelet", "sysctls"):
            del self.site.document[key]
        self.site.apply("--prune", "--skip-check", "--except", WORKER)
        self.assertNotIn("downloaded", self.site.data())
        self.assertEqual(self.cluster.objects("deployments", "-n", "shop"), [])
        self.assertIn(f"{WORKER}: it has missed changes", json.dumps(result(self.control, "status")))
        self.worker.up()
        self.site.forget_neighbours()
        wait("sshd", 30, lambda: self.worker.exec(["systemctl", "is-active", "ssh"]).ok)
        self.site.apply("--skip-check")
        sh(self.worker, "test ! -e /etc/banner -a ! -e /etc/sysctl.d/zz-kcluster.conf")
        wait("the kubelet's default", 30, lambda: self.max_pods(self.worker) == 110, 1)
        self.assertNotIn("missed changes", json.dumps(result(self.control, "status")))


class Upkeep:
    def expiries(self):
        """Of the certificates on disk, those that etcd and the API server serve, and the user's."""

        def embedded(kubeconfig):
            return base64.b64decode(yaml.safe_load(kubeconfig)["users"][0]["user"]["client-certificate-data"])

        paths = sh(self.control, "find /etc/kubernetes/pki -name '*.crt' ! -name '*ca.crt'").split()
        found = {path: self.control.read(path) for path in paths}
        for name in ("admin", "super-admin", "controller-manager", "scheduler"):
            found[name] = embedded(self.control.read(f"/etc/kubernetes/{name}.conf"))
        for port in (2379, 6443):
            found[port] = self.control.exec(["openssl", "s_client", "-connect", f"{self.control.address}:{port}"]).raw
        found["user"] = embedded(self.site.laptop.read("/root/.kube/config"))
        expiry = ["openssl", "x509", "-noout", "-enddate", "-dateopt", "iso_8601"]
        return {name: run(expiry, pem).check().out for name, pem in found.items()}

    def test_commands_show_one_table_over_all_machines(self):
        for words, row in ((["status"], "Ready"), (["doctor"], "(healthy|risk)"), (["exec", "--", "id"], "root")):
            table = self.site.run(words[0], "-f", FILE, *words[1:]).check().out
            for name in self.site.machines:
                self.assertRegex(table, f"(?m)^{name} .*{row}")

    def test_only_a_machine_that_needs_it_reboots_between_the_guides_hooks(self):
        self.assertIn("no machine needs a reboot", self.site.run(*REBOOT, "--if-needed").check().out)
        sh(self.worker, "touch /run/reboot-required; rm -f /root/asked")
        sh(self.site.laptop, "rm -f /root/balancer.log")
        before = self.site.everywhere(BOOT_ID)
        for flags, unchanged in ((["--dry-run"], [True, True]), ([], [True, False])):
            self.site.drive(*REBOOT, "--if-needed", *flags)
            self.assertEqual(
                [old == new for old, new in zip(before, self.site.everywhere(BOOT_ID), strict=True)], unchanged
            )
            self.assertEqual(self.cluster.objects("nodes", "--field-selector=spec.unschedulable=true"), [])
        self.assertEqual(sh(self.site.laptop, "cat /root/balancer.log"), f"disable {WORKER}\nenable {WORKER}\n")
        asked = sh(self.worker, "cat /root/asked").split()
        self.assertEqual([json.loads(line)["when"] for line in asked], ["afterReady"] * 2)
        self.assertRegex(self.site.run("history", *FROM_FILE).check().out, "all .*reboot -f +succeeded")

    def test_a_renewal_extends_every_certificate_also_the_served_ones_and_leaves_the_personal_one(self):
        before, data = self.expiries(), self.site.data()
        self.site.drive("certs", "renew", "all", *FROM_FILE)
        after = self.expiries()
        self.assertEqual((len(before), [name for name in before if after[name] <= before[name]]), (14, ["user"]))
        self.assertEqual(self.site.data(), data)
        self.assertEqual(len(self.site.drive("etcd", "defrag", *FROM_FILE)["defragmented"]), 1)

    def assert_a_rotation_locks_out_the_old_admin(self, *flags):
        before, data = self.site.everywhere("/etc/kubernetes/pki/ca.crt"), self.site.data()
        sh(self.control, "cp /etc/kubernetes/admin.conf /root/old.conf")
        as_old_admin = ["kubectl", "--kubeconfig=/root/old.conf", "--insecure-skip-tls-verify", "get", "nodes"]
        self.control.exec(as_old_admin).check()
        self.site.drive(*ROTATE, *flags)
        self.assertEqual(set(before) & set(self.site.everywhere("/etc/kubernetes/pki/ca.crt")), set())
        self.assertIn("You must be logged in", self.control.exec(as_old_admin).err)
        self.assertEqual(self.site.data(), data)
        self.cluster.wait_ready()

    def test_the_clusters_ca_is_rotated(self):
        self.assert_a_rotation_locks_out_the_old_admin("cluster")

    def test_leaked_cas_are_replaced(self):
        self.assert_a_rotation_locks_out_the_old_admin("all", "--compromised")


class Backups:
    def back_up(self):
        self.site.drive("etcd", "backup", BACKUP, "--no-encrypt", *FROM_FILE)
        return self.site.data()

    def test_a_deleted_namespace_comes_back_and_later_writes_stay(self):
        web.apply(self.cluster, item("Namespace", "orders"))
        self.addCleanup(self.cluster.kubectl, "delete", "namespace/orders", "--wait=false")
        for each in (item("Secret", "login", stringData={"a": "b"}), workload("front", replicas=1)):
            each["metadata"]["namespace"] = "orders"
            web.apply(self.cluster, each)
        self.site.kubectl("-n", "orders", "rollout", "status", "deployment/front", "--timeout=90s")
        self.back_up()
        self.site.kubectl("delete", "namespace/orders")
        self.site.kubectl("create", "configmap", "after-the-deletion")
        drilled = self.site.run("etcd", "drill", BACKUP, *FROM_FILE).check().out
        self.assertRegex(drilled, "API server has read [1-9][0-9]+ objects")
        changed = self.site.run("etcd", "objects", BACKUP, "-n", "orders", "--changed", *FROM_FILE).check().out
        self.assertRegex(changed, "orders +Secret +login .*deleted")
        self.site.run("etcd", "undelete", BACKUP, "--namespace", "orders", *FROM_FILE, "--yes").check()
        shown = ("secret/login", "deployment/front", "-o", "jsonpath={..data.a} {..readyReplicas} {..image}")
        self.assertEqual(self.site.kubectl("-n", "orders", "get", *shown), f"Yg== 1 {WEB_TAG}")
        self.assertIn("after-the-deletion", self.site.data())

    def test_a_restore_in_place_is_undone(self):
        backed_up = self.back_up()
        self.site.kubectl("create", "configmap", "after-the-backup")
        latest = self.site.data()
        self.site.drive(*RESTORE, BACKUP, "--skip-check")
        self.assertEqual(self.site.data(), backed_up)
        self.site.drive(*RESTORE, "--undo", "--discard-writes", "--skip-check")
        self.assertEqual(self.site.data(), latest)

    def test_a_rehearsal_restores_onto_a_spare_machine_and_sends_the_original_nothing(self):
        self.site.kubectl("create", "secret", "generic", "rehearsed", "--from-literal=a=b")
        backed_up = self.back_up()
        spare = self.site.reinstall("cka-control2", "192.168.1.30")
        self.addCleanup(spare.forget)
        self.site.write_spare_file(self.site.machines.pop(spare.name))
        self.prepare(spare)
        sh(self.control, f"iptables -I INPUT -s {spare.address} -p tcp -m comment --comment spare")
        on_spare = ("--file", SPARE_FILE, "--accept-new-host-keys")
        result(self.site.laptop, "etcd", "restore", BACKUP, *on_spare, "--yes", "--rehearsal", "--skip-check")
        (copy,) = Cluster(self.site.lab, spare).objects("secrets", "--field-selector=metadata.name=rehearsed")
        self.assertEqual((copy["metadata"]["uid"], copy["data"]), backed_up["rehearsed"])
        self.assertRegex(sh(self.control, "iptables -nvxL INPUT | grep spare"), r"^ +0 +0 ")
        self.assertEqual(self.site.data(), backed_up)


class Networks:
    def test_services_work_after_kube_proxy_moves_to_nftables_and_the_old_rules_are_gone(self):
        self.assertNotIn("kube-proxy", sh(self.control, "nft list tables"))
        self.site.mode = "nftables"
        self.assertTrue(self.site.apply())  # it ends with `check`, which uses Services and DNS from every node
        for node in self.site.nodes:
            self.assertIn("table ip kube-proxy", sh(node, "nft list tables"))
            self.assertNotIn("KUBE-SERVICES", sh(node, "iptables-save"))
        self.assertEqual(self.site.apply(), [])
        self.site.run("doctor", "--file", FILE).check()
        self.site.run("status", "--file", FILE, "--exit-code").check()

    def test_the_cluster_moves_to_calico_which_enforces_its_policy(self):
        calico = (HERE / "late_calico.yaml").read_text().replace("@pause@", sandbox(self.control))
        self.site.laptop.push(calico.encode(), "/root/calico.yaml")
        self.start_pods()
        self.site.document["podNetwork"] = "calico.yaml"
        del self.site.document["tunnelChecksumOffload"]
        self.site.apply("--skip-check")
        self.assert_only_calico_is_left()


@real_servers.required
class EveryKey(Keys, Upkeep, Backups, NamedAddons, Networks, SharedCluster, OnTheBuiltinNetwork):
    @classmethod
    def setUpClass(cls):
        cls.site = site = SiteWithProxyMode(own_lab(cls, "liveeverykey"), (CONTROL, WORKER))
        cls.cluster, (cls.control, cls.worker) = site.cluster, site.nodes
        mirror = cls.serve_downloads()
        cls.bring_the_users_files()
        for node in site.nodes:
            cls.prepare(node)
            web.bring(node)
        site.settings = "controlPlaneEndpoint: 127.0.0.1:7445"
        site.machines[WORKER]["labels"] = {"disk": "ssd"}
        site.document |= keys() | {"registries": [{"name": "registry.k8s.io", "mirrors": [mirror]}]}
        site.apply()

    @classmethod
    def serve_downloads(cls):
        """Returns the mirror's entry in the file."""
        lab, laptop = cls.site.lab, cls.site.laptop
        cls.internet = Internet(cls.addClassCleanup, lab, [laptop], resolving=False)
        cls.internet.publish(MANIFEST, json.dumps(config_map("downloaded")).encode())
        cls.proxy_log = cls.enterClassContext(real_servers.tinyproxy(lab, 3128, PROXY_LOGIN, NAMES))
        mirror = cls.enterClassContext(registry.serving(lab, KUBERNETES, private=True))
        laptop.push(mirror.certificate, "/root/mirror.crt")
        laptop.push(registry.PASSWORD.encode(), "/root/mirror.password", "0600")
        laptop.push(PROXY_LOGIN[1].encode(), "/root/proxy.password", "0600")
        login = {"username": registry.USER, "passwordFile": "mirror.password"}
        return {"url": f"https://{mirror.address}/{registry.PROJECT}", "caFile": "mirror.crt", "credentials": login}

    @classmethod
    def bring_the_users_files(cls):
        laptop = cls.site.laptop
        laptop.push(Path(real_servers.from_conda("kubernetes-helm", "helm")), "/usr/bin/helm", "0755")
        for path in (HERE / "chart").rglob("*.yaml"):
            laptop.push(path, f"/root/{path.relative_to(HERE)}")
        laptop.push(b'#!/bin/sh\necho "$*" >>balancer.log\n', "/root/balancer", "0755")
        cls.worker.push(PHASE.encode(), "/etc/kcluster/phases.d/own.yaml")

    @classmethod
    def prepare(cls, node):
        cls.internet.introduce(node, resolving=False)
        sh(node, "/usr/local/lib/lab-modules")
        healthy_at_last = b"#!/bin/sh\ncat >>/root/asked; [ $(wc -l </root/asked) -ge 2 ] && echo HEALTH_OK\n"
        node.push(healthy_at_last, "/usr/local/bin/ceph", "0755")
