"""Nothing is stopped that cannot start again, and `apply` renews a kubelet's certificate."""

import base64
import json
import re
from types import SimpleNamespace

from extent import slow
from fleet.simulation import APPLY, FILE, NEW, FleetTest
from fleet.upgrade_path_test import old_fleet
from live.ended import ended

KUBELET_CONF = "/etc/kubernetes/kubelet.conf"
DROP_IN = "/etc/systemd/system/kubelet.service.d/20-gates.conf"
REMOVED_GATE = "SizeMemoryBackedVolumes"
REBOOT = ("reboot", "--yes")
RENEWAL = "renew the kubelet's certificate"


class Restarts(FleetTest):
    def embed_expired_certificate(self, name):
        """As kubeadm before v1.17 left it. The kubelet that runs is not affected."""
        control = SimpleNamespace(read=lambda path: self.fleet.read("c1", path).encode())
        text = self.fleet.read(name, KUBELET_CONF)
        for field, pem in zip(("certificate", "key"), ended(control, name), strict=True):
            text = re.sub(f"client-{field}(-data)?: .*", f"client-{field}-data: {base64.b64encode(pem).decode()}", text)
        self.fleet.write(name, KUBELET_CONF, text, 0o600)

    def let_kubelet_run(self, name, program, main_pid=0):
        shown = f"MainPID={main_pid}\nExecStart={{ path={program} ; ignore_errors=no }}\nId=kubelet.service\n"
        self.fleet.request(do="script", text=f"{name}: systemctl show", exit=0, output=shown, times=1000)

    def pod_images(self, name):
        return self.fleet.machines()[name]["pods"]


class ExpiredCertificate(Restarts):
    def test_an_upgrade_on_the_node_is_refused_before_anything_stops(self):
        self.embed_expired_certificate("c1")
        for flag in ("--dry-run", "--yes"):
            said = self.refused("upgrade", "apply", NEW, flag, on="c1")
            self.assertRegex(said, "(?s)kubelet.conf expired.*kcluster certs recover")
            self.assertNotIn("the upgrade renews it", said)

    def test_other_commands_that_stop_the_kubelet_are_refused_until_the_remedy_has_run(self):
        self.embed_expired_certificate("c1")
        self.assertIn("kcluster certs recover", self.refused("encryption", "enable", on="c1"))
        setting = "--set=apiServer.extraArgs.v=2"
        for flag in ("--yes", "--dry-run"):
            self.assertIn("kcluster certs recover", self.refused("reconfigure", "apply", flag, setting, on="c1"))
        self.fleet.run("reconfigure", "plan", setting, on="c1").check()
        self.fleet.run("certs", "recover", on="c1").check()
        self.fleet.run("encryption", "enable", on="c1").check()

    def test_a_renewal_of_the_control_planes_certificates_leaves_that_kubelet_running(self):
        self.embed_expired_certificate("c1")
        before = self.fleet.changes()["c1"].count("kubelet")
        self.fleet.run("certs", "renew", "etcd-server", "apiserver", on="c1").check()
        self.assertEqual(self.fleet.changes()["c1"].count("kubelet"), before)

    @slow
    def test_apply_renews_it_before_an_upgrade(self):
        for name in ("c1", "w1"):
            self.embed_expired_certificate(name)
        self.fleet.cluster["kubernetesVersion"] = NEW
        self.assertIn(RENEWAL, self.fleet.run(*APPLY, "--dry-run").check().out)
        actions = self.fleet.run(*APPLY).check().actions()
        self.assertCountEqual([each for each in actions if RENEWAL in each], [f"c1: {RENEWAL}", f"w1: {RENEWAL}"])
        self.assertLess(actions.index(f"c1: {RENEWAL}"), actions.index(f"c1: upgrade the control plane to {NEW}"))
        self.assertEqual(self.fleet.run(*APPLY).check().actions(), [])

    def test_the_worker_gets_no_bootstrap_token_for_that(self):
        self.embed_expired_certificate("w1")
        run = self.fleet.run(*APPLY).check()
        self.assertEqual(run.actions(), [f"w1: {RENEWAL}"])
        self.assertNotIn("join-command", json.dumps(run.calls))

    def test_a_reboot_is_refused(self):
        self.embed_expired_certificate("w2")
        self.assertRegex(self.refused(*REBOOT), f"(?s)w2: it would not come back .*expired.*apply -f {FILE}")


class LostPrograms(Restarts):
    def test_a_machine_whose_balancer_has_lost_haproxy_is_not_rebooted(self):
        self.fleet.write("w1", "/var/lib/kcluster/api-balancer.json", json.dumps({"servers": ["10.0.1.1:6443"]}))
        for words in (REBOOT, (*REBOOT, "--dry-run")):
            self.assertRegex(self.refused(*words), f"(?s)w1: .*/usr/sbin/haproxy is missing.*apply -f {FILE}")
        self.assertIn("install haproxy", self.fleet.run(*APPLY, "--dry-run").check().out)

    def test_a_worker_that_could_not_connect_again_is_not_rebooted(self):
        self.fleet.write("w2", KUBELET_CONF, self.fleet.read("w2", KUBELET_CONF).replace("10.0.0.100", "10.9.9.9"))
        self.assertIn("w2: its kubelet could not connect to the API again", self.refused(*REBOOT))

    def test_a_program_that_apply_cannot_install_is_named(self):
        self.let_kubelet_run("w1", "/opt/bin/kubelet")
        for words in (APPLY, REBOOT):
            self.assertIn("install /opt/bin/kubelet again", self.refused(*words))

    def test_a_kubelet_that_the_package_does_not_replace_is_not_upgraded(self):
        self.fleet.write("w1", "/usr/local/bin/kubelet", "a program", 0o755)
        self.let_kubelet_run("w1", "/usr/local/bin/kubelet")
        self.assertEqual(self.fleet.run(*APPLY).check().actions(), [])
        self.fleet.cluster["kubernetesVersion"] = NEW
        self.assertIn("w1: its kubelet is /usr/local/bin/kubelet, but the package", self.refused(*APPLY))


class Crashes(Restarts):
    def let_crash(self, times):
        shown = "Id=containerd.service\nActiveState=activating\nSubState=auto-restart\nNRestarts=7\n"
        self.fleet.request(do="script", text="w1: systemctl show", exit=0, output=shown, times=times)

    def test_a_service_that_keeps_crashing_is_restarted(self):
        self.let_crash(times=2)  # for the first survey, which asks about the kubelet before it asks about all units
        self.assertEqual(self.fleet.run(*APPLY).check().actions(), ["w1: restart containerd, which keeps crashing"])

    def test_if_that_does_not_help_the_run_fails_and_names_its_log(self):
        self.let_crash(times=1000)
        self.assertRegex(self.fleet.run(*APPLY).error, "w1: .*containerd keeps crashing.*journalctl -u containerd")


class OwnLayouts(Restarts):
    """As kubespray leaves a node."""

    UNIT = "/etc/systemd/system/kubelet.service"
    CONFIG = "/etc/kubernetes/kubelet-config.yaml"

    def setUp(self):
        super().setUp()
        self.fleet.cluster["kubernetesVersion"] = NEW

    def give_flags(self, name, flags):
        self.fleet.write(name, self.UNIT, "[Service]\nEnvironmentFile=-/etc/kubernetes/kubelet.env\n")
        self.fleet.write(name, "/etc/kubernetes/kubelet.env", f'KUBELET_ARGS="{flags}"\n')

    @slow
    def test_a_unit_with_its_own_command_line_gets_no_drop_in_that_replaces_it(self):
        drop_in = "/etc/systemd/system/kubelet.service.d/10-kcluster.conf"
        for folder in ("/etc", "/usr/lib", "/lib"):
            for name in ("10-kcluster.conf", "10-kubeadm.conf"):
                self.fleet.request(do="remove", on="w1", path=f"{folder}/systemd/system/kubelet.service.d/{name}")
        self.give_flags("w1", f"--kubeconfig={KUBELET_CONF}")
        self.fleet.run(*APPLY).check()
        self.assertIsNone(self.fleet.read("w1", drop_in))

    def test_the_units_program_counts_and_not_the_one_in_the_path(self):
        self.fleet.request(do="set", on="w1", own_kubelet=NEW)
        self.let_kubelet_run("w1", "/usr/bin/kubelet")
        self.assertRegex(self.fleet.run(*APPLY, "--dry-run").check().out, f"w1 +download the kubelet {NEW}")

    @slow
    def test_a_kubelet_of_no_package_is_refused_by_the_dry_run_of_a_rollback_too(self):
        self.fleet.run(*APPLY).check()
        self.fleet.write("w1", "/usr/local/bin/kubelet", "a program", 0o755)
        self.let_kubelet_run("w1", "/usr/local/bin/kubelet")
        self.assertIn("w1: its kubelet is /usr/local/bin/kubelet", self.refused("upgrade", "rollback", "--dry-run"))

    def test_another_kubeconfig_is_named_and_the_node_is_not_taken_for_blank(self):
        self.fleet.write("w1", "/var/lib/kubelet/kubeconfig", self.fleet.read("w1", KUBELET_CONF), 0o600)
        self.give_flags("w1", "--kubeconfig=/var/lib/kubelet/kubeconfig --bootstrap-kubeconfig=/none")
        for _ in range(2):
            said = self.refused(*APPLY, "--dry-run")
            self.assertIn("w1: its kubelet's kubeconfig is /var/lib/kubelet/kubeconfig", said)
            self.assertNotIn("--replace", said)
            self.fleet.request(do="remove", on="w1", path=KUBELET_CONF)

    def test_static_pods_are_looked_for_where_its_own_configuration_says(self):
        spec = {"containers": [{"name": "edge", "image": "edge"}], "imagePullSecrets": [{"name": "login"}]}
        pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "edge"}, "spec": spec}
        flags = f"--config={self.CONFIG} --config-dir=/etc/kubernetes/kubelet.conf.d"
        for source in ("unit", "process"):
            with self.subTest(source), old_fleet().scenario() as self.fleet:
                self.fleet.write("w1", "/srv/pods/edge.yaml", json.dumps(pod))
                self.fleet.write("w1", self.CONFIG, "staticPodPath: /srv/pods\n")
                if source == "unit":
                    self.give_flags("w1", flags)
                else:
                    self.fleet.write("w1", "/sys/fs/cgroup/system.slice/kubelet.service/cgroup.procs", "76\n77\n")
                    self.fleet.write("w1", "/proc/77/cmdline", "\0".join(["/usr/bin/kubelet", *flags.split(), ""]))
                self.assertIn("remove imagePullSecrets from /srv/pods/edge.yaml", self.refused(*APPLY, "--dry-run"))


class Flags(Restarts):
    def setUp(self):
        super().setUp()
        self.fleet.cluster["kubernetesVersion"] = NEW

    @slow
    def test_a_removed_gate_in_a_drop_in_stops_the_upgrade_until_it_is_taken_out(self):
        for flag in (f"--feature-gates={REMOVED_GATE}=true", f"--feature-gates '{REMOVED_GATE}=true'"):
            self.fleet.write("w2", DROP_IN, f'[Service]\nEnvironment="KUBELET_EXTRA_ARGS={flag}"\n')
            self.assertIn(f"{DROP_IN}: the feature gate {REMOVED_GATE} was removed", self.refused(*APPLY, "--dry-run"))
        self.fleet.write("w2", DROP_IN, f"[Service]\n# --feature-gates={REMOVED_GATE}=true\n")
        self.fleet.run(*APPLY).check()

    def test_a_node_with_such_a_gate_is_not_drained(self):
        self.fleet.run("upgrade", "apply", NEW, "--yes", on="c1").check()
        self.fleet.write(
            "w2", DROP_IN, f"[Service]\nEnvironment=KUBELET_EXTRA_ARGS=--feature-gates={REMOVED_GATE}=true"
        )
        self.assertIn(REMOVED_GATE, self.refused("upgrade", "node", "--drain", on="w2"))
        self.assertIn(REMOVED_GATE, self.fleet.run("upgrade", "node", on="w2").check().said())

    def test_behind_a_script_the_running_kubelets_command_line_counts(self):
        self.fleet.write("w2", "/usr/local/bin/start-kubelet", "a script", 0o755)
        self.fleet.write("w2", "/proc/77/cmdline", f"/usr/bin/kubelet\0--feature-gates={REMOVED_GATE}=true\0")
        self.let_kubelet_run("w2", "/usr/local/bin/start-kubelet", main_pid=77)
        self.assertIn("the kubelet's command line: the feature gate", self.refused(*APPLY, "--dry-run"))


class StaticPods(Restarts):
    start = staticmethod(old_fleet)

    def test_one_that_refers_to_a_secret_is_named_before_the_upgrade(self):
        path = "/etc/kubernetes/manifests/edge.yaml"
        spec = {"containers": [{"name": "edge", "image": "edge"}]}
        pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "edge"}}
        self.fleet.write("w1", path, json.dumps(pod | {"spec": spec | {"imagePullSecrets": [{"name": "login"}]}}))
        said = self.refused(*APPLY, "--dry-run")
        self.assertRegex(
            said, f"(?s)w1: .*will not run the static pod default/edge.*remove imagePullSecrets from {path}"
        )
        self.fleet.cluster["kubernetesVersion"] = "v1.33.4"
        self.fleet.run(*APPLY, "--dry-run").check()
