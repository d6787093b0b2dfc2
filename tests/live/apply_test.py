"""`kcluster apply` over real sshd, as an ordinary user with sudo."""

import json
import os
import shutil
import signal
import subprocess
import unittest
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from itertools import pairwise

from kclab import cgroups, network, web
from kclab.cluster import Cluster
from kclab.parts.chosen import CURRENT, PREVIOUS
from kclab.seed import bring_images, bring_programs
from kclab.settings import CONTROL, CONTROL_PLANES
from kclab.shell import run, wait
from kclab.systems import BARE, System
from live import image_store
from live.changes import kcluster, process, result, sh
from live.clusters import own_lab
from live.harmless_test import FILES, stored_objects
from live.internet import Internet
from live.ssh_site import APPLY, FILE, VIRTUAL_IP, Site
from live.strike import at_phase, strike

WORKERS = ("cka-worker1", "cka-worker2")
EVENTS = ["kcluster", *APPLY, "--progress=json"]
SUDOERS = "/etc/sudoers.d/ubuntu"
KEYS = "/home/ubuntu/.ssh/authorized_keys"
AUDIT = "apiServer.extraArgs.audit-log-maxage"
CNI = "/etc/cni/net.d"
UNAME = "/usr/local/bin/uname"
# What is done to a worker, how it is undone, and what the error says.
FAULTS = (
    (f"mv {KEYS} /root", f"mv /root/authorized_keys {KEYS}", "ssh login was refused"),
    (
        f"sed -i '1s/^/command=\"echo Please login as the user admin\" /' {KEYS}",
        f"sed -i 's/^command.*\" ssh/ssh/' {KEYS}",
        "set ssh.user to the user",
    ),
    ("mv /usr/bin/sudo /root", "mv /root/sudo /usr/bin", "sudo is not installed"),
    (f"mv {SUDOERS} /root", f"mv /root/ubuntu {SUDOERS}", "sudo asks for a password"),
    (f"echo 'echo aarch64' >{UNAME}; chmod +x {UNAME}", f"rm {UNAME}", "it is arm64"),
    (
        "printf 'FAKETIME=+10m\\nLD_PRELOAD=%s\\n' /usr/lib/*/faketime/libfaketimeMT.so.1 >/etc/clock;"
        "echo Defaults env_file=/etc/clock >/etc/sudoers.d/clock",
        "rm /etc/sudoers.d/clock",
        "ahead of the others",
    ),
    ("iptables -A INPUT -p tcp --dport 10250 -j DROP", "iptables -F INPUT", "cannot reach cka-worker1 port 10250"),
    ("mv /usr/bin/mount /root", "mv /root/mount /usr/bin", "FileExisting-mount"),
    (f"mkdir -p {CNI}; touch {CNI}/05-cilium.conflist", f"rm {CNI}/05-cilium.conflist", "reset --clean-network"),
)


def cable(node, state):
    run(["ip", "-netns", node.switch, "link", "set", network.port(node.address), state]).check()


@contextmanager
def spoiled(node, spoil, repair):
    sh(node, spoil)
    try:
        yield
    finally:
        sh(node, repair)


def on_terminal(node, words, answers):
    """Types each answer after its prompt; the exit code, and all that the terminal showed."""
    argv = node.command(
        ["env", "NO_COLOR=1", "script", "--quiet", "--return", "--command", " ".join(words), "/dev/null"]
    )
    with subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0) as program:
        shown = recent = ""
        while piece := os.read(program.stdout.fileno(), 65536).decode(errors="replace"):
            shown, recent = shown + piece, recent + piece
            for prompt, answer in answers.items():
                if prompt in recent:
                    program.stdin.write(answer.encode())
                    recent = ""
        return program.wait(), shown


class Applying(unittest.TestCase):
    def state(self):
        """What a dry run must leave as it is. This API server compacts etcd's history by itself."""
        return [
            stored_objects(self.site.cluster)[1:],
            *(node.exec(["sh", "-c", FILES]).out for node in self.site.nodes),
        ]

    def assert_refused(self, says, words=APPLY):
        refused = self.site.run(*words)
        self.assertIn(says, refused.err)
        self.assertEqual((refused.code, refused.err.count("\n  [ERROR]")), (2, 1), refused.err)

    def assert_ready(self, version=CURRENT):
        nodes = result(self.site.nodes[0], "status")["nodes"]
        found = {node["name"]: (node["ready"], node["cordoned"], node["version"]) for node in nodes}
        self.assertEqual(found, dict.fromkeys(self.site.machines, (True, False, version)))

    def node(self, name):
        return json.loads(self.site.cluster.kubectl("get", "node", name, "-o", "json").check().out)


class Apply(Applying):
    @classmethod
    def setUpClass(cls):
        cls.site = Site(own_lab(cls, "liveapply"), (CONTROL, *WORKERS))
        cls.laptop = cls.site.laptop
        cls.control, cls.worker, cls.other = cls.site.nodes

    def ssh_config(self, text):
        self.laptop.push(text.encode(), "/root/.ssh/config")
        return spoiled(self.laptop, "true", "rm .ssh/config")

    def test_0_each_fault_gets_one_error_and_nothing_is_changed(self):
        self.assertIn("host key is not known", self.site.run(*APPLY[:-1]).err)
        for spoil, repair, says in FAULTS:
            with self.subTest(says), spoiled(self.worker, spoil, repair):
                self.assert_refused(says)
        for part, key, value, says in (
            (self.site.machines[self.worker.name], "ssh", {"host": "nowhere.invalid"}, "host name is unknown"),
            (self.site.document, "endpoint", {"virtualIP": self.laptop.address}, "already in use"),
        ):
            part[key] = value
            with self.subTest(says):
                self.assert_refused(says)
            del part[key]
        # as Docker leaves it; the next test's run has to set it up
        sh(self.other, "sed -i '/^disabled_plugins/d' /etc/containerd/config.toml")
        sh(self.other, "sed -i '1a disabled_plugins = [\"io.containerd.grpc.v1.cri\"]' /etc/containerd/config.toml")
        sh(self.other, "systemctl restart containerd; sysctl net.ipv4.ip_forward=0")
        self.assertRegex(self.site.run(*APPLY, "--dry-run").check().out, "(?s)set up containerd.*create the cluster")
        for node in self.site.nodes:
            self.assertEqual(
                node.exec(["ls", "/usr/local/bin/kcluster", "/var/lib/kcluster", "/etc/kubernetes"]).out, ""
            )

    def test_1_from_nothing_to_ready_with_one_prompt_for_the_plan_and_one_for_each_roles_sudo(self):
        password = "c0rrect-h0rse"
        for node in (self.control, self.worker):
            node.exec(["chpasswd"], f"ubuntu:{password}".encode()).check()
            sh(node, f"sed -i s/NOPASSWD/PASSWD/ {SUDOERS}")
            self.addCleanup(sh, node, f"sed -i s/PASSWD/NOPASSWD/ {SUDOERS}")
        sh(self.laptop, "rm -f /root/.ssh/known_hosts")
        self.site.document["backup"] = {"keep": 3}
        self.site.write()
        answers = {"(yes/no": "yes\n", "sudo password": f"{password}\n", "[y/N]": "y\n"}
        code, shown = on_terminal(self.laptop, ["kcluster", "apply", "-f", FILE], answers)
        self.assertEqual(code, 0, shown[-3000:])
        self.assertEqual([shown.count(each) for each in (*answers, password)], [3, 2, 1, 0])
        self.assertRegex(shown, r"(?s)\[y/N\].*changed: .*current context")
        if not cgroups.is_unified():  # preflight warns of cgroup v1
            self.assertRegex(shown, r"(?s)warning: SystemVerification.*\[y/N\]")
        self.assertRegex(shown, r"cka-control +\d+ s +create the cluster.*\[wait-control-plane\]")
        self.assert_ready()
        logs = sh(self.control, "journalctl; cat /var/log/kcluster/*") + sh(
            self.worker, "journalctl -t sudo -t systemd"
        )
        self.assertNotRegex(logs, rf"{password}|\b[a-z0-9]{{6}}\.[a-z0-9]{{16}}\b")
        self.worker.exec(
            ["kubectl", "--kubeconfig=/dev/stdin", "get", "--raw=/api"], self.laptop.read(".kube/config")
        ).check()
        sh(self.control, "systemctl is-active kcluster-etcd-backup.timer")

    def test_2_again_there_are_no_changes(self):
        self.assertEqual(self.site.run(*APPLY).check().out, "no changes\n")

    def test_2b_the_users_ssh_configuration_agent_and_jump_host_count(self):
        config = f"Host inner\n HostName {self.other.address}\n ProxyJump ubuntu@{self.control.address}\n"
        self.site.machines[self.other.name]["ssh"] = {"host": "inner"}
        self.addCleanup(self.site.machines[self.other.name].pop, "ssh")
        direct = f"INPUT -s {self.laptop.address} -j REJECT"
        with (
            self.ssh_config(config),
            spoiled(self.other, f"iptables -A {direct}", f"iptables -D {direct}"),
            spoiled(self.laptop, "mv .ssh/id_ed25519 hidden", "mv hidden .ssh/id_ed25519"),
        ):
            self.assertIn("ssh login was refused", self.site.run(*APPLY).err)
            with_agent = f"ssh-agent sh -c 'ssh-add -q hidden && kcluster {' '.join(APPLY)}'"
            self.assertEqual(sh(self.laptop, with_agent), "no changes\n")

    def test_2c_nobody_waits_for_a_silent_worker_and_it_catches_up_once_it_responds(self):
        gate = f"until [ -e /root/open ]; do sleep 0.1; done; exec ssh -W %h:%p ubuntu@{self.control.address}"
        for node in (self.worker, self.other):
            self.site.machines[node.name]["labels"] = {"round": node.name}
        config = f"Host {self.other.address}\n ConnectTimeout 3000\n ProxyCommand sh -c '{gate}'\n"
        with self.ssh_config(config), ThreadPoolExecutor() as pool:
            applying = pool.submit(self.site.apply)
            try:
                wait("the other's label", 60, lambda: "round" in self.node(self.worker.name)["metadata"]["labels"])
            finally:
                sh(self.laptop, "touch open")
            self.assertEqual(applying.result(), [f"{name}: set labels and taints" for name in WORKERS])

    def test_3_labels_and_taints_follow_the_file(self):
        machine, taint = self.site.machines[self.worker.name], {"key": "batch", "effect": "NoSchedule"}
        for labels, taints, removed in (
            ({"disk": "ssd"}, [taint], "label round"),
            ({}, None, "label disk, taint batch:NoSchedule"),
        ):
            machine.update(labels=labels, taints=taints)
            self.assertEqual(self.site.apply(), [f"cka-worker1: set labels and taints; remove {removed}"])
            node = self.node(self.worker.name)
            self.assertEqual(
                (node["metadata"]["labels"].get("disk"), node["spec"].get("taints")), (labels.get("disk"), taints)
            )

    def test_4_other_commands_show_one_table_over_all_machines(self):
        self.site.cluster.wait_settled()
        for words, row in (
            (["status"], "Ready"),
            (["doctor"], "(healthy|risk)"),
            (["certs", "check-expiration"], r"ca\.crt"),
        ):
            table = kcluster(self.laptop, *words, "-f", FILE).check().out
            for name in self.site.machines:
                self.assertRegex(table, f"(?m)^{name} .*{row}")
            result(self.laptop, *words, "--file", FILE)
        done = kcluster(
            self.laptop, "exec", "-f", FILE, "--", "sh", "-c", "echo \"$(id -un) 'a b'\"; test -d /var/lib/etcd/member"
        )
        self.assertRegex(done.out, "cka-control +0 +root 'a b'\ncka-worker1 +1 ")
        self.assertIn("failed on cka-worker1, cka-worker2", done.err)
        sh(self.laptop, "umask 077; head -c 32 /dev/urandom >key")
        sh(self.laptop, "mkdir saved; touch saved/kcluster-mine.tar.sealed")
        for _ in range(2):
            result(self.laptop, "etcd", "backup", "saved", "--file", FILE, "--encrypt", "--key-file=key", "--keep=1")
        newest, mine = sh(self.laptop, "ls saved").split()
        self.assertEqual(mine, "kcluster-mine.tar.sealed")
        sh(self.laptop, f"kcluster etcd verify saved/{newest} --key-file=key")
        wait("the end of its copy", 10, lambda: "backup" not in self.control.exec(["find", "/var/cache/kcluster"]).out)
        with subprocess.Popen(self.laptop.command(["kcluster", "exec", "-f", FILE, "--", "sleep", "999"])):
            wait("the command", 30, lambda: self.worker.exec(["pgrep", "-x", "sleep"]).ok)
            sh(self.laptop, "pkill -INT -x kcluster")
        wait("its end after Ctrl-C", 30, lambda: not self.worker.exec(["pgrep", "-x", "sleep"]).ok)
        for node, flags in ((self.laptop, f"-f {FILE}"), (self.control, "")):
            self.assertEqual(sh(node, f"kcluster status --watch {flags} | grep -c -m 2 '^cka-worker1 .*Ready'"), "2\n")

    def test_5_a_second_person_is_told_and_ctrl_c_says_what_goes_on(self):
        def second_person(event):
            if at_phase("swap")(event):
                self.assertRegex(
                    kcluster(self.laptop, *APPLY).err, r"@laptop \(kcluster apply\) has been working .* since 20"
                )
            return at_phase("swap")(event)

        self.site.settings = "apiServer: {extraArgs: [{name: audit-log-maxage, value: '30'}]}"
        before = self.state()
        self.assertRegex(self.site.run(*APPLY, "--dry-run").check().out, "audit-log-maxage: not set -> 30")
        self.assertEqual(self.state(), before)
        struck = strike(self.laptop, EVENTS, second_person, signal.SIGINT)
        self.assertEqual(struck.code, 130, struck.words)
        self.assertIn("goes on without this command: cka-control", "".join(struck.words))
        self.assertEqual(self.site.apply(), [])
        self.assertIn("--audit-log-maxage=30", process(self.control, "kube-apiserver"))

    def test_5b_a_change_keeps_keys_data_and_files_and_an_older_backup_restores(self):
        sh(self.control, "kcluster encryption enable; echo mine >/etc/kubernetes/encryption/mine.yaml")
        self.site.cluster.kubectl("create", "secret", "generic", "kept", "--from-literal=a=b").check()
        sh(self.control, "kcluster etcd backup /root/before.tar")
        keys = sh(self.control, "cat /etc/kubernetes/encryption/* /etc/kubernetes/pki/*ca.key")
        self.site.settings = self.site.settings.replace("30", "31")
        self.site.apply()
        self.assertRegex(process(self.control, "kube-apiserver"), "(?=.*maxage=31)(?=.*encryption-provider-config)")
        self.assertEqual(sh(self.control, "cat /etc/kubernetes/encryption/* /etc/kubernetes/pki/*ca.key"), keys)
        self.assertEqual(self.site.cluster.kubectl("get", "secret", "kept", "-o", "jsonpath={.data.a}").out, "Yg==")
        sh(self.control, "kcluster etcd restore /root/before.tar --dry-run")

    def test_6_a_machine_that_left_the_file_is_only_removed_with_prune(self):
        del self.site.machines[self.other.name]
        self.assertIn("not in the file: cka-worker2", self.site.run(*APPLY).check().out)
        self.site.apply("--prune")
        self.assert_ready()
        sh(self.other, "test ! -e /etc/kubernetes/kubelet.conf")

    def test_6b_a_machine_of_the_other_architecture_gets_the_program_that_was_installed_for_it(self):
        """The lab runs one architecture, so the other build is this one with a mark at its end."""
        other_build = "/usr/lib/kcluster/kcluster-arm64"
        self.laptop.push(self.laptop.read("/usr/bin/kcluster") + b"arm64", other_build, "0755")
        self.site.enlist(self.other)
        with spoiled(self.other, f"echo 'echo aarch64' >{UNAME}; chmod +x {UNAME}", f"rm {UNAME}"):
            self.site.apply()
            self.assert_ready()
            digests = [sh(node, "sha256sum <$(which kcluster)") for node in (self.other, self.worker)]
            self.assertEqual(
                digests, [sh(self.laptop, f"sha256sum <{each}") for each in (other_build, "/usr/bin/kcluster")]
            )
            del self.site.machines[self.other.name]
            self.site.apply("--prune")

    def test_7_a_worker_whose_network_is_cut_is_brought_in_by_the_next_run(self):
        self.site.enlist(self.other)
        self.site.machines[self.worker.name]["labels"] = {"meanwhile": "yes"}
        self.site.write()
        struck = strike(self.laptop, EVENTS, lambda event: at_phase("discovery")(event) and cable(self.other, "down"))
        self.assertIn("cka-worker2: the connection was lost", "".join(struck.words))
        actions = [(each["machine"], each["event"]) for each in struck.events if not each["subject"]]
        self.assertLess(actions.index((self.worker.name, "ended")), actions.index((self.other.name, "failed")))
        self.site.machines[self.worker.name]["labels"] = {"later": "yes"}
        others = self.site.run(*APPLY)
        self.assertEqual(others.code, 1, others.err)
        self.assertIn("cka-worker2: it is unreachable", others.err)
        self.assertIn("later", self.node(self.worker.name)["metadata"]["labels"])
        cable(self.other, "up")
        self.site.apply()
        self.site.cluster.wait_ready()
        self.assert_ready()

    def test_8_the_cluster_gets_a_virtual_ip_and_a_control_plane_comes_and_goes(self):
        self.site.document["endpoint"] = {"virtualIP": VIRTUAL_IP}
        second = self.site.add("cka-control2")
        self.site.apply("--batch=100%")
        self.assert_ready()
        sh(second, "systemctl is-active kcluster-virtual-ip")
        self.assertIn(VIRTUAL_IP, sh(self.worker, "grep server: /etc/kubernetes/kubelet.conf"))
        self.assertEqual((self.site.apply(), len(self.site.holders())), ([], 1))
        del self.site.machines[second.name]
        self.site.apply("--prune")
        self.assertEqual(len(result(self.control, "etcd", "status")["etcd"]["members"]), 1)
        wait("the virtual IP on the first", 30, lambda: self.site.holders() == [CONTROL])
        self.assertEqual(result(self.control, "status")["virtualIP"], {"address": VIRTUAL_IP, "held": True})

    def test_8b_a_restore_brings_the_virtual_ip_back(self):
        sh(self.control, "kcluster etcd backup saved.tar; kcluster reset phase cleanup-node timers")
        self.assertEqual(self.site.holders(), [])
        sh(self.control, "kcluster etcd restore saved.tar --force")
        self.assertEqual(self.site.holders(), [CONTROL])

    def test_9_reset_asks_before_it_deletes_the_cluster(self):
        self.assertEqual(on_terminal(self.laptop, ["exec", "kcluster", "reset", "-f", FILE], {"[y/N]": "\x03"})[0], 130)
        self.assertIn("aborted", kcluster(self.laptop, "reset", "-f", FILE).err)
        kcluster(self.laptop, "reset", "-f", FILE, "--yes").check()
        self.assertEqual(self.site.holders(), [])
        sh(self.control, "rm -r /var/lib/kcluster/retired-keys; rmdir /var/lib/kcluster")  # backups need those keys
        for node in self.site.nodes:
            sh(node, "test ! -e /etc/kubernetes/kubelet.conf -a ! -e /var/lib/kcluster")


class VirtualIpOfThree(Applying):
    @classmethod
    def setUpClass(cls):
        cls.site = Site(own_lab(cls, "liveapplyvip"), CONTROL_PLANES)
        cls.site.document["endpoint"] = {"virtualIP": VIRTUAL_IP}

    def test_1_the_driver_is_killed_and_run_again(self):
        """The simulated fleet has every other step, but no keepalived."""
        self.site.write()
        installing = lambda event: event.get("text", "").endswith("install keepalived")  # noqa: E731
        for moment in (installing, at_phase("etcd-join")):
            struck = strike(self.site.laptop, EVENTS, moment)
            self.assertTrue(struck.killed, struck.words)
        self.site.apply()
        self.site.cluster.wait_settled()
        self.assert_ready()

    def test_3_the_address_leaves_an_api_server_that_hangs(self):
        (name,) = self.site.holders()
        with spoiled(self.site.lab.node(name), "pkill -STOP -x kube-apiserver", "pkill -CONT -x kube-apiserver"):
            wait("another holder", 30, lambda: self.site.holders() not in ([], [name]))
        self.site.cluster.wait_settled()

    def holder(self):
        """Once all control planes are healthy and take part."""
        for node in self.site.nodes:
            wait("its API server", 120, lambda node=node: kcluster(node, "virtual-ip", "check").ok, 1)
            wait("its keepalived", 60, lambda node=node: node.exec(["pgrep", "keepalived"]).ok)
        wait("one holder", 30, lambda: len(self.site.holders()) == 1)
        return self.site.lab.node(self.site.holders()[0])

    @contextmanager
    def client(self, occasion):
        """Asks five times a second, each time on a new connection, and prints its longest wait."""
        get = f"curl -skfm1 -o /dev/null https://{VIRTUAL_IP}:6443/version"
        ask = f"rm -f enough; while sleep 0.2 && [ ! -e enough ]; do ({get} && date +%s.%N) & done"
        with subprocess.Popen(self.site.laptop.command(["sh", "-c", ask]), stdout=subprocess.PIPE) as client:
            try:
                times = [float(client.stdout.readline()) for _ in range(5)]
                yield
                wait("an answer", 30, lambda: self.site.laptop.exec(["sh", "-c", f"sleep 2; {get}"]).ok)
            finally:
                sh(self.site.laptop, "touch enough")
            times += map(float, client.stdout)
        print(f"{occasion}: no answer for {max(after - before for before, after in pairwise(times)):.1f} s")

    def test_3b_the_holder_hands_the_address_over_if_its_api_server_has_no_shutdown_delay(self):
        without = "--set=apiServer.extraArgs.shutdown-delay-duration=0s"
        kcluster(self.site.nodes[0], "reconfigure", "apply", "-y", without).check()
        for node in self.site.nodes[1:]:
            kcluster(node, "reconfigure", "node").check()
        for words in (["certs", "renew", "apiserver"], ["reconfigure", "apply", "-y", f"--set={AUDIT}=7"]):
            holder = self.holder()
            with self.client(" ".join(words[:2])):
                self.assertIn("handed over the virtual IP", kcluster(holder, *words, "-v1").check().err)
            self.assertNotEqual(self.holder().name, holder.name)

    def test_4_the_address_outlives_its_holder(self):
        for _ in range(5):
            holder = self.holder()
            with self.client("power cut"):
                holder.kill()
            self.assertEqual(len(self.site.holders()), 1)
            holder.up()

    def test_5_a_removed_control_plane_gives_the_address_up_by_itself(self):
        self.holder()
        self.site.cluster.wait_settled()
        (name,) = self.site.holders()
        other = next(node for node in self.site.nodes if node.name != name)
        kcluster(other, "node", "remove", name).check()
        wait("the end of its keepalived", 90, lambda: not self.site.lab.node(name).exec(["pgrep", "keepalived"]).ok, 1)
        wait("one holder", 30, lambda: len(self.site.holders()) == 1)


class ApplyStops(Applying):
    def test_an_upgrade_ends_at_its_first_failure_and_names_the_way_back(self):
        self.site = Site(own_lab(type(self), "liveapplys"), (CONTROL, *WORKERS), PREVIOUS)
        self.site.apply()
        web.bring(self.site.nodes[1])
        web.serve(self.site.cluster, "unmanaged", self.site.nodes[1])
        for node in self.site.nodes:
            bring_images(node, CURRENT)
            bring_programs(node, CURRENT)
        self.site.version = CURRENT
        self.assertRegex(self.site.refused(), "(?s)nothing was changed.*cka-worker1: .*default/unmanaged")
        kubectl = "kubectl --kubeconfig=/etc/kubernetes/admin.conf"
        sh(self.site.nodes[0], f"{kubectl} get pod unmanaged -o yaml >/root/pod.yaml; {kubectl} delete pod unmanaged")
        comes_back = f"{kubectl} create -f /root/pod.yaml"  # once the run is under way
        self.site.document["hooks"] = [{"name": "pod", "when": "beforeDrain", "machines": [CONTROL], "run": comes_back}]
        self.assertRegex(self.site.run(*APPLY).err, "(?s)cka-worker1: .*default/unmanaged.*kcluster upgrade rollback")
        self.assertEqual(self.node(WORKERS[1])["status"]["nodeInfo"]["kubeletVersion"], PREVIOUS)
        self.site.apply("--force")
        self.assert_ready()


class ApplyAfterKubeadm(Applying):
    @classmethod
    def setUpClass(cls):
        cls.site = Site(own_lab(cls, "liveapplyk"), (CONTROL, WORKERS[0]))
        cls.control, cls.worker = cls.site.nodes
        cls.theirs = Cluster(cls.site.lab, cls.control, "kubeadm")
        if code := cls.theirs.init():
            raise AssertionError(f"kubeadm init ended with {code}")
        cls.theirs.join(cls.worker)
        cls.theirs.connect()
        cls.site.document["podNetwork"] = "none"

    def test_1_its_printed_file_only_installs_kcluster(self):
        self.site.cluster.equip(self.control)
        self.site.laptop.push(sh(self.control, "SUDO_USER=ubuntu kcluster config print machines").encode(), FILE)
        plan = result(self.site.laptop, *APPLY)["plan"]
        self.assertEqual([each["action"] for each in plan], ["install kcluster as /usr/local/bin/kcluster"])

    def test_2_a_manifest_is_applied_when_it_changes(self):
        self.site.document["podNetwork"] = "network.yaml"
        self.addCleanup(self.site.document.update, podNetwork="none")
        for name in ("first", "second"):
            self.site.laptop.push(
                f"{{apiVersion: v1, kind: Namespace, metadata: {{name: {name}}}}}".encode(), "network.yaml"
            )
            self.assertEqual((self.site.apply(), self.site.apply()), (["cka-control: apply /root/network.yaml"], []))
            self.theirs.kubectl("get", "namespace", name).check()

    def apply_with_check(self, new, *flags):
        """Meanwhile it does for the new node what a network add-on would, since this cluster has none."""
        with ThreadPoolExecutor() as pool:
            applying = pool.submit(self.site.run, *APPLY, *flags)
            registered = ["kubectl", "--kubeconfig=/etc/kubernetes/kubelet.conf", "get", "node", new.name]
            wait("the new node", 180, lambda: applying.done() or new.exec(registered).ok, 0.5)
            if not applying.done():
                sh(new, "/usr/local/lib/lab-runtime")
                self.theirs.connect()
            said = applying.result().check().out
        self.assertIn("check: the cluster works", said)
        return said

    def test_3_a_bare_machine_gets_its_packages_and_later_a_bundle(self):
        bare = self.site.enlist(self.site.lab.node(WORKERS[1]).up(None, System(BARE, ssh=True)))
        sh(bare, "/usr/local/lib/lab-modules")
        internet = Internet(self.addClassCleanup, self.site.lab, [bare])
        internet.publish_packages(CURRENT)
        internet.publish_images(CURRENT)
        self.site.document["install"] = "nothing"
        self.assert_refused("it lacks libcurl4, containerd, kubelet")
        self.site.document["install"] = "packages"
        self.assertIn("cka-worker2: install libcurl4, containerd, kubelet", self.apply_with_check(bare))
        sh(bare, "kcluster reset --force --clean-network")
        shutil.rmtree(internet.served / "registry.k8s.io")
        image_store.remove_all_but(set(), bare)
        self.assert_refused("--replace cka-worker2")
        sh(self.control, "kcluster bundle create --to images.tar")
        self.site.laptop.push(self.control.read("images.tar"), "images.tar")
        self.site.document["install"] = "bundle images.tar"
        self.apply_with_check(bare, "--replace", bare.name)
        self.assertIn("kube-proxy", sh(bare, "ctr -n k8s.io images ls -q"))
