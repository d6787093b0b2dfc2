"""`kcluster reconfigure`: settings and addresses of running clusters."""

import json

from kclab.balancer import ADDRESS as BALANCER
from kclab.parts.chosen import CURRENT, PREVIOUS
from kclab.seed import bring_images
from kclab.shell import wait
from live import kubeadm_suite
from live.changes import SUMS, Changes, kcluster, move, process, result, sh
from live.strike import at_phase, strike

APPLY = ["reconfigure", "apply", "--yes"]
MOVE = ["reconfigure", "address", "--yes"]
MAX_AGE = "--set=apiServer.extraArgs.audit-log-maxage=30"


def behind(told):
    return [each["node"] for each in told["behind"]]


def peer_urls(node):
    return json.dumps(result(node, "etcd", "members"))


class Reconfigure(Changes):
    @classmethod
    def setUpClass(cls):
        cls.one_and_one("livereconf")

    def test_0_the_file_of_init_changes_nothing(self):
        told = result(self.control, *APPLY, "--config", "/root/cluster.yaml")
        self.assertEqual((told["settings"], told["applied"]), ([], False))
        self.assertEqual(result(self.control, "reconfigure", "adopt", "--yes")["settings"], [])

    def test_1_bad_input_is_refused_before_anything_changes(self):
        before = self.stored()
        for flag, says in (
            ("--set=apiServer.extraArgs.audit-log-maxag=30", "did you mean audit-log-maxage?"),
            ("--set=apiServer.extraArgs.audit-log-maxage=soon", 'invalid argument "soon"'),
            ("--set=etcd.local.extraArgs.no-such=1", "etcd has no flag --no-such"),
            ("--pod-network-cidr=10.0.0.0/8", "overlaps the service subnet"),
            ("--service-cidr=10.97.0.0/16", "ServiceCIDR"),
        ):
            with self.subTest(flag):
                self.assert_refused(self.control, [*APPLY, flag], says)
        self.assert_refused(self.worker, [*APPLY, MAX_AGE], "not a control plane")
        self.assert_refused(self.control, [*MOVE, "192.168.1.99"], "not an address of this machine")
        sh(self.control, "mv /etc/kubernetes/pki/ca.key /root")
        self.addCleanup(sh, self.control, "mv /root/ca.key /etc/kubernetes/pki")
        self.assert_refused(self.control, [*APPLY, "--apiserver-cert-extra-sans=a.test"], "ca.key", 1)
        self.assert_refused(self.control, ["certs", "rotate-ca", "all", "--yes"], "ca.key is not on this node")
        self.assertEqual(self.stored(), before)

    def test_2_a_new_san_is_served_without_a_restart(self):
        ask = ["--tls-server-name=api.example.test", "get", "--raw=/readyz"]
        self.assertFalse(self.cluster.kubectl(*ask).ok)
        before = process(self.control, "kube-apiserver")
        result(self.control, *APPLY, "--apiserver-cert-extra-sans=api.example.test")
        self.cluster.kubectl(*ask).check()
        self.assertEqual(process(self.control, "kube-apiserver"), before)

    def test_3_a_flag_restarts_only_its_component(self):
        flags = [MAX_AGE, "--set=apiServer.extraArgs.enable-admission-plugins=NodeRestriction,LimitRanger"]
        plan = result(self.control, "reconfigure", "plan", *flags)
        self.assertEqual(plan["change"]["restarts"], ["kube-apiserver", "kubelet"])
        etcd = process(self.control, "etcd")
        with self.counted("192.168.1.20:6443"):
            print(kcluster(self.control, *APPLY, *flags).check().out)
        self.assertRegex(process(self.control, "kube-apiserver"), "NodeRestriction,LimitRanger.*audit-log-maxage=30")
        self.assertEqual(process(self.control, "etcd"), etcd)
        self.assertIn("audit-log-maxage", self.stored())
        self.assertFalse(result(self.control, *APPLY, *flags)["applied"])

    def test_4_a_flag_that_keeps_the_api_server_from_starting_is_taken_back(self):
        before = self.stored()
        self.assert_refused(
            self.control, [*APPLY, "--set=apiServer.extraArgs.authorization-mode=Nod"], "not a valid mode", 1
        )
        self.assertEqual(self.stored(), before)
        self.assertEqual(result(self.control, "reconfigure", "status")["last"]["state"], "undone")

    def test_5_a_worker_follows_kubelet_settings_there_and_back(self):
        def max_pods():
            told = self.cluster.kubectl("get", "--raw=/api/v1/nodes/cka-worker1/proxy/configz").check().out
            return json.loads(told)["kubeletconfig"]["maxPods"]

        for words, pods in (([*APPLY, "--set=kubelet.maxPods=77"], 77), (["reconfigure", "rollback", "--yes"], 110)):
            self.assertEqual(behind(result(self.control, *words)), ["cka-worker1"])
            self.assertEqual(behind(result(self.worker, "reconfigure", "status")), ["cka-worker1"])
            result(self.worker, "reconfigure", "node")
            self.assertEqual(max_pods(), pods)
            for node in self.nodes:
                kcluster(node, "config", "diff").check()
            self.assertEqual(behind(result(self.control, "reconfigure", "status")), [])

    def test_6_kube_proxy_gets_new_settings_unless_it_crashes_with_them(self):
        before = self.stored("kube-proxy")
        self.assert_refused(self.control, [*APPLY, "--set=kubeProxy.oomScoreAdj=5000"], "crashes", 1)
        self.assertEqual(self.stored("kube-proxy"), before)
        result(self.control, *APPLY, "--set=kubeProxy.metricsBindAddress=127.0.0.1:10349")
        wait("kube-proxy's new port", 120, lambda: self.worker.exec(["curl", "-sf", "127.0.0.1:10349/healthz"]).ok, 1)

    def test_7_killed_in_every_phase_it_continues_or_rolls_back(self):
        words = [*APPLY, "--set=scheduler.extraArgs.v=1", "--progress=json"]
        before = sh(self.control, SUMS)
        self.assertTrue(strike(self.control, ["kcluster", *words], at_phase("health")).killed)
        self.assert_refused(self.control, ["upgrade", "node"], "was interrupted")
        result(self.control, "reconfigure", "rollback", "--yes")
        self.assertEqual(sh(self.control, SUMS), before)
        for phase in ("etcd", "swap", "health", "cluster"):
            self.assertTrue(strike(self.control, ["kcluster", *words], at_phase(phase)).killed, phase)
        result(self.control, *words)
        self.assertIn("--v=1", process(self.control, "kube-scheduler"))

    def test_8_both_machines_move_and_one_is_renamed(self):
        sh(self.worker, "echo KUBELET_EXTRA_ARGS=--node-ip=192.168.1.21 >/etc/default/kubelet; hostname renamed")
        self.control.kill()
        self.control.up()
        move(self.control, "192.168.1.30")
        move(self.worker, "192.168.1.31")
        self.assertIn("kcluster reconfigure address", kcluster(self.control, "doctor").out)
        (step,) = result(self.control, *MOVE, "192.168.1.30")["next"]
        words = [*step["command"].split()[1:], "--yes"]
        self.assert_refused(self.worker, words, "192.168.1.21 is not an address of this machine")
        self.assertIn(
            "keeps its registered name cka-worker1", kcluster(self.worker, *words, "192.168.1.31").check().err
        )

        def addresses():
            return [node["address"] for node in result(self.control, "status")["nodes"] if node["ready"]]

        wait("the new addresses", 60, lambda: addresses() == ["192.168.1.30", "192.168.1.31"], 1)
        self.assertNotIn("192.168.1.20", peer_urls(self.control) + self.stored("kube-proxy"))
        self.assertIn("192.168.1.30:6443", self.cluster.join_words())
        wait("the API's Service", 120, lambda: self.worker.exec(["curl", "-skfm2", "https://10.96.0.1/livez"]).ok, 1)
        for node in self.nodes:
            wait(f"a healthy {node.name}", 120, lambda node=node: kcluster(node, "doctor").ok, 2)
        result(self.worker, "status")

    def test_8b_a_renamed_control_plane_keeps_its_node_name(self):
        sh(self.control, "hostname renamed-too; systemctl restart kubelet")
        wait("its static pods' doubles", 60, lambda: "etcd-renamed-too" in sh(self.control, "ls /var/log/pods"), 1)
        self.assertIn("kcluster reconfigure address", kcluster(self.control, "doctor").out)
        self.assertNotIn(
            "renamed-too",
            [each["node"] for each in json.loads(kcluster(self.control, "status", "-ojson").out)["components"]],
        )
        result(self.control, *MOVE)
        for words in (["doctor"], ["status", "--exit-code"]):
            wait(words[0], 120, lambda words=words: kcluster(self.control, *words).ok, 2)

    def test_9_kubeadm_accepts_the_cluster(self):
        self.assert_kubeadm_accepts()
        sh(self.control, "sed -i s/192.168.1.20/192.168.1.30/ /root/cluster.yaml")
        kubeadm_suite.passes(self, self.cluster)


class Adopt(Changes):
    @classmethod
    def setUpClass(cls):
        cls.one_and_one("liveadopt", PREVIOUS)

    def test_1_adopted_edits_survive_an_upgrade_that_resets_manual_changes(self):
        edit = (
            "s|^    - kube-scheduler$|&\\n    - --profiling=false|;"
            "s|^    volumeMounts:|&\\n    - {name: extra, mountPath: /extra}|;"
            "s|^  volumes:|&\\n  - {name: extra, hostPath: {path: /srv}}|"
        )
        manifest = "/etc/kubernetes/manifests/kube-scheduler.yaml"
        sh(self.control, f"sed '{edit}' {manifest} >/etc/edited; mv /etc/edited {manifest}")
        wait("the edited scheduler", 90, lambda: self.control.exec(["pgrep", "-f", "profiling=false"]).ok, 1)
        self.assertIn("kcluster reconfigure adopt", kcluster(self.control, "config", "diff").err)
        told = result(self.control, "reconfigure", "adopt", "--yes")
        keys = [each["key"] for each in told["settings"]]
        self.assertEqual(keys, ["scheduler.extraArgs.profiling", "scheduler.extraVolumes.extra"])
        self.assertEqual((told["manualChanges"], told["change"]["restarts"]), ([], []))
        bring_images(self.control, CURRENT)
        kcluster(self.control, "upgrade", "apply", CURRENT, "--yes", "--reset-manual-changes").check()
        self.assertRegex(self.control.read(manifest).decode(), f"(?s)profiling=false.*{CURRENT}.*path: /srv")

    def test_2_a_worker_is_warned_of_kubelet_flags_that_the_new_version_removed(self):
        sh(self.worker, "echo KUBELET_EXTRA_ARGS=--containerd=/run/c.sock >/etc/default/kubelet")
        self.assertRegex(kcluster(self.worker, "upgrade", "node").check().err, "warning: .*--containerd.*before you")

    def test_3_adopt_is_not_offered_for_a_flag_with_this_nodes_address(self):
        manifest = "/etc/kubernetes/manifests/kube-scheduler.yaml"
        edit = f"s/--bind-address=.*/--bind-address={self.control.address}/"
        sh(self.control, f"sed '{edit}' {manifest} >/etc/edited; mv /etc/edited {manifest}")
        diff = kcluster(self.control, "config", "diff")
        self.assertIn("--reset-manual-changes", diff.err)
        self.assertNotIn("adopt", diff.err)


class ReconfigureThree(Changes):
    @classmethod
    def setUpClass(cls):
        cls.three_and_one("livereconf3")

    def test_1_a_flag_reaches_every_api_server_and_no_request_is_lost(self):
        with self.counted(BALANCER) as steady:
            self.assertEqual(behind(result(self.control, *APPLY, MAX_AGE)), ["cka-control2", "cka-control3"])
            self.assertEqual(behind(result(self.second, "reconfigure", "node")), ["cka-control3"])
            self.assertEqual(behind(result(self.third, "reconfigure", "node")), [])
        for node in self.nodes[:3]:
            self.assertIn("--audit-log-maxage=30", process(node, "kube-apiserver"))
        self.assertEqual([count.lost for count in steady.counts.values()], [0] * 4)

    def test_2_a_member_that_etcd_needs_does_not_move(self):
        sh(self.third, "ip address add 192.168.1.34/24 dev eth0")
        sh(self.second, "pkill -STOP -x etcd")
        self.addCleanup(sh, self.second, "pkill -CONT -x etcd")
        wait("a leader among the others", 60, lambda: kcluster(self.third, "etcd", "alarm", "list").ok, 1)
        self.assert_refused(self.third, [*MOVE, "192.168.1.34"], "start the other members first", 1)

    def test_3_one_of_three_moves(self):
        move(self.third, "192.168.1.34")
        self.assertEqual(result(self.third, *MOVE, "192.168.1.34")["next"], [])
        self.assertIn("https://192.168.1.34:2380", peer_urls(self.control))
        self.assertNotIn("192.168.1.24", peer_urls(self.control))
        wait("a healthy cluster", 180, lambda: kcluster(self.control, "status", "--exit-code").ok, 2)
