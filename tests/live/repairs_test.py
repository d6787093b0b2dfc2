"""One thing that kcluster owns is broken at a time on a cluster that is in use, and `apply` repairs it."""

import base64
import json
import random
import re
import unittest

from fleet.laws_test import SEED
from kclab import web
from kclab.parts.chosen import CURRENT, PREVIOUS
from kclab.parts.images import WEB_TAG
from kclab.seed import bring_images, bring_programs
from kclab.settings import CONTROL
from kclab.shell import say, wait
from live.changes import kcluster, sh
from live.clusters import own_lab
from live.ended import end_kubelet, ended, kubelet_is_well
from live.lived_in import item
from live.protected_site import FROM_FILE, ProtectedSite
from live.ssh_site import FILE, VIRTUAL_IP

WORKER = "cka-worker1"
BALANCER, NETWORK, VIRTUAL = "kcluster-api-balancer", "kcluster-pod-network", "kcluster-virtual-ip"
BACKUPS, APPROVALS = "kcluster-etcd-backup.timer", "kcluster-certs-approve-serving.timer"
BREAKAGES = ("stop {}", "disable {}", "disable --now {}")
DRAWN = 4
REMEDY = f"kcluster apply -f {FILE}"
EDGE, KUBELET_CONF = "/etc/kubernetes/manifests/edge.yaml", "/etc/kubernetes/kubelet.conf"


def push_static_pod(node, **spec):
    containers = [{"name": "web", "image": WEB_TAG, "imagePullPolicy": "Never"}]
    node.push(json.dumps(item("Pod", "edge", spec={"containers": containers, **spec})).encode(), EDGE)


class Repairing(unittest.TestCase):
    def assert_repaired(self, node, unit, *actions):
        """By these actions, if any are given; then nothing is left to do."""
        plan = self.site.apply("--skip-check")
        if actions:
            self.assertEqual(plan, [f"{node.name}: {each}" for each in actions])
        self.assertEqual({each.partition(":")[0] for each in plan}, {node.name})
        self.assertEqual(sh(node, f"systemctl is-enabled {unit}; systemctl is-active {unit}"), "enabled\nactive\n")
        self.assertEqual(self.site.apply("--skip-check"), [])

    def assert_fails(self, pattern, *words):
        done = self.site.run(*words, *FROM_FILE)
        self.assertRegex(done.err, "(?s)" + pattern)
        self.assertFalse(done.ok)


class Repairs(Repairing):
    @classmethod
    def setUpClass(cls):
        cls.site = ProtectedSite(own_lab(cls, "liverepairs"), (CONTROL, WORKER))
        cls.control, cls.worker = cls.site.nodes
        cls.site.settings = "controlPlaneEndpoint: 127.0.0.1:7445"
        cls.site.document["backup"] = {"keep": 3}
        cls.site.apply("--skip-check")
        kcluster(cls.control, "certs", "approve-serving", "--install-timer").check()
        cls.workload = cls.site.run_workload(cls.worker)

    def test_1_haproxy_is_purged_under_the_running_balancer(self):
        sh(self.worker, "apt-get purge -y haproxy")
        self.assert_fails(f"/usr/sbin/haproxy is missing.*{REMEDY}", "doctor")
        self.assert_fails(f"would not come back from a reboot.*haproxy.*{REMEDY}", "reboot", "--yes")
        self.assert_repaired(self.worker, BALANCER, "install haproxy")

    def test_2_the_balancer_is_down_because_its_program_was_deleted(self):
        sh(self.worker, f"rm /usr/sbin/haproxy; systemctl stop {BALANCER}")
        self.assertIn("apt-get install -y --reinstall haproxy", " ".join(kcluster(self.worker, "doctor").out.split()))
        self.assert_repaired(self.worker, BALANCER, "install haproxy", "start the API balancer")

    def test_3_a_kubelets_certificate_has_expired(self):
        end_kubelet(self.control, self.worker)
        self.assert_fails(REMEDY, "doctor")
        self.assert_repaired(self.worker, "kubelet", "renew the kubelet's certificate")
        wait("the kubelet", 60, lambda: kubelet_is_well(self.worker))

    def test_4_units_are_masked_or_deleted(self):
        sh(self.worker, "systemctl mask --now kubelet")
        self.assert_repaired(self.worker, "kubelet", "unmask the kubelet")
        sh(self.worker, f"systemctl disable --now {NETWORK}; rm /etc/systemd/system/{NETWORK}.service")
        self.assert_repaired(self.worker, NETWORK, "reinstall the pod network's service")

    def test_4b_a_typo_is_reverted_from_where_the_file_is(self):
        sh(self.worker, "echo ' maxPods: 7' >> /var/lib/kubelet/config.yaml; systemctl restart kubelet")
        remedy = self.site.run("doctor", *FROM_FILE).err.split("try: `kcluster ")[1].split("`")[0]
        self.assertIn("that has helped", self.site.run(*remedy.split()).check().out)
        self.site.run("doctor", *FROM_FILE).check()
        self.assertIn("change the Machines file", kcluster(self.control, "audit").out)

    def test_5_drawn_units_are_stopped_or_disabled(self):
        """Each breakage is one that no timer of kcluster's undoes by itself."""
        owned = [(node, unit) for node in self.site.nodes for unit in ("kubelet", NETWORK, f"{BALANCER}-sync.timer")]
        owned += [(self.control, BACKUPS), (self.control, APPROVALS), (self.worker, "containerd")]
        draw = random.Random(SEED)
        for node, unit in draw.sample(owned, DRAWN):
            breakage = "systemctl " + draw.choice(BREAKAGES).format(unit)
            say(f"KCLUSTER_SEED={SEED}: {node.name}: {breakage}")
            sh(node, breakage)
            self.assert_repaired(node, unit)

    def test_5b_a_service_keeps_crashing(self):
        drop_in = f"/etc/systemd/system/{NETWORK}.service.d/crash.conf"
        self.worker.push(b"[Service]\nExecStart=\nExecStart=/bin/sh -c 'sleep 2; exit 1'\n", drop_in)
        sh(self.worker, f"systemctl daemon-reload; systemctl restart {NETWORK}; sleep 3")
        self.assert_fails(f"{WORKER}: .*keeps crashing.*journalctl -u {NETWORK}", "apply", "--yes", "--skip-check")
        sh(self.worker, f"rm {drop_in}; systemctl daemon-reload")
        repaired = self.site.run("apply", "--yes", "--skip-check", "--v=1", *FROM_FILE).check()
        self.assertRegex(repaired.err, r"checks: \S+ after the steps and \S+ for the closing plan, in a run of")
        self.assertEqual(sh(self.worker, f"systemctl is-active {NETWORK}"), "active\n")

    def test_6_the_only_control_plane_has_lost_its_way_to_the_api(self):
        sh(self.control, f"systemctl stop {BALANCER}-sync.timer {BALANCER}-sync {BALANCER}")
        self.assert_fails("the rest cannot be planned until", "apply", "--dry-run")
        self.assert_repaired(self.control, BALANCER, "start the API balancer")

    def test_6b_doctor_names_a_static_pod_that_the_kubelet_refuses(self):
        push_static_pod(self.worker, imagePullSecrets=[{"name": "login"}])
        self.assert_fails(f"default/edge.*remove imagePullSecrets from {EDGE}", "doctor")
        sh(self.worker, f"rm {EDGE}")

    def test_7_the_workload_has_run_all_the_time(self):
        self.assertEqual(self.site.apply(), [])
        self.assertEqual(sh(self.worker, "pgrep -x web"), self.workload)
        (address,) = web.addresses(self.site.first, f"web-{WORKER}")
        self.assertIn("saw", web.ask_from(self.control, address))


class RepairsOfOne(Repairing):
    @classmethod
    def setUpClass(cls):
        cls.site = ProtectedSite(own_lab(cls, "liverepairs1"), (CONTROL,), PREVIOUS)
        (cls.control,) = cls.site.nodes
        cls.site.document["endpoint"] = {"virtualIP": VIRTUAL_IP}
        cls.site.apply("--skip-check")

    def test_0_registries_from_the_file_are_no_edit_but_a_typo_in_them_is(self):
        hosts = "/etc/containerd/certs.d/r.example/hosts.toml"
        revert = ("config", "revert", hosts, "/etc/containerd/config.toml")
        self.site.document["registries"] = [{"name": "r.example", "mirrors": [{"url": "http://127.0.0.1:5999"}]}]
        self.site.apply("--skip-check")
        self.assertIn("nothing to revert", kcluster(self.control, *revert).check().out)
        written = self.control.read(hosts)
        sh(self.control, f"sed -i s/5999/5998/ {hosts}")
        kcluster(self.control, *revert).check()
        self.assertEqual(self.control.read(hosts), written)

    def test_1_keepalived_is_purged_and_the_address_is_gone(self):
        sh(self.control, f"apt-get purge -y keepalived; systemctl stop {VIRTUAL}")
        self.assert_repaired(self.control, VIRTUAL, "install keepalived", "start the virtual IP's service")
        self.assertEqual(self.site.holders(), [CONTROL])

    def test_2_the_kubelet_is_disabled_and_the_api_server_is_gone(self):
        sh(self.control, "systemctl disable --now kubelet; kill -9 $(pgrep -x kube-apiserver)")
        self.assert_repaired(self.control, "kubelet", "enable and start the kubelet")

    def test_3_an_expired_certificate_in_kubelet_conf_stops_an_upgrade_until_apply_renews_it(self):
        text = self.control.read(KUBELET_CONF).decode()
        for field, pem in zip(("certificate", "key"), ended(self.control, CONTROL), strict=True):
            text = re.sub(f"client-{field}(-data)?: .*", f"client-{field}-data: {base64.b64encode(pem).decode()}", text)
        self.control.push(text.encode(), KUBELET_CONF, "0600")
        bring_images(self.control, CURRENT)
        self.assertIn("kubelet.conf expired", kcluster(self.control, "upgrade", "apply", CURRENT, "--yes").err)
        self.assert_repaired(self.control, "kubelet", "renew the kubelet's certificate")

    def test_4_a_static_pod_that_the_next_kubelet_refuses_is_named_before_and_after_its_upgrade(self):
        """The feature gate stands in for a kubelet before v1.34."""
        config, gate = "/var/lib/kubelet/config.yaml", "PreventStaticPodAPIReferences"
        sh(self.control, f"echo 'featureGates: {{{gate}: false}}' >>{config}; systemctl restart kubelet")
        web.bring(self.control)
        push_static_pod(self.control, imagePullSecrets=[{"name": "login"}])
        wait("the static pod", 90, lambda: self.control.exec(["pgrep", "-x", "web"]).ok)
        kcluster(self.control, "upgrade", "apply", CURRENT, "--yes", "--ignore-preflight-errors=all").check()
        sh(self.control, f"sed -i '/{gate}/d' {config}")
        bring_programs(self.control, CURRENT)
        drain = ("upgrade", "node", "--drain", "--workload-timeout=0")
        self.assertIn("will not run the static pod default/edge", kcluster(self.control, *drain).err)
        done = kcluster(self.control, *drain, "--ignore-preflight-errors=StaticPodReferences")
        self.assertIn("default/edge ran before the kubelet's restart", done.err)
        self.assertFalse(done.ok)
        push_static_pod(self.control)
        kcluster(self.control, *drain).check()
        self.assertEqual(self.site.first.objects("nodes")[0]["spec"].get("unschedulable"), None)
