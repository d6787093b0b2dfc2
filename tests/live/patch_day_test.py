"""Updates of the system, good and bad; images that have vanished; a power cut; and the system's next release."""

import json
import re
import shutil
import unittest
from contextlib import contextmanager
from pathlib import Path

from kclab import layers, web
from kclab.parts.images import WEB_ARCHIVE
from kclab.settings import CACHE, CONTROL, REPOSITORY, WORKERS
from kclab.shell import wait
from kclab.systems import System
from live.apply_test import EVENTS
from live.changes import kcluster, sh
from live.clusters import own_lab
from live.internet import Internet
from live.lived_in import workload
from live.protected_site import FROM_FILE, ProtectedSite
from live.second_year_test import PKI, SHORTEN
from live.shared_cluster import SharedCluster
from live.ssh_site import FILE
from live.steady import Steady
from live.steady_client import Stream
from live.strike import at_action, at_phase, kill_at, strike
from servers import registry

REBOOT = ["reboot", *FROM_FILE, "--yes"]
UPDATE = [*REBOOT, "--update"]
BOOT_ID = "/proc/sys/kernel/random/boot_id"
STATE = """dpkg-query -W -f '${Package} ${Version} ${Status}\\n'; apt-mark showauto; runc --version
grep -r . /etc/guard; find /var/spool /usr/share/guard /etc/systemd/system \\
  -name 'guard*.service' -type f -o -name 'guard[0-9]' -o -name 'settings*'"""
IMAGE = "registry.k8s.io/shop/web:1"


def publish(node, *recipes):
    node.push(Path(__file__).with_name("patch_day.sh"), "/root/patch_day.sh")
    node.exec(["bash", "/root/patch_day.sh", *recipes]).check()


def offer_security_update(node, recipe):
    publish(node, recipe)
    suite = "/srv/updates/dists/bookworm-security/main/binary-amd64"
    source = "deb [trusted=yes arch=amd64] file:/srv/updates bookworm-security main"
    sh(node, f"mkdir -p {suite}; cp /srv/updates/Packages {suite}")
    sh(node, f"echo '{source}' >/etc/apt/sources.list.d/packages.list; apt-get update")


class OnPatchedCluster(SharedCluster):
    @classmethod
    def setUpClass(cls):
        cls.site = site = ProtectedSite(own_lab(cls, cls.lab_name), (CONTROL, *WORKERS[:2]))
        cls.control, cls.first, cls.second = site.nodes
        site.apply("--skip-check")
        for node in site.nodes:
            web.bring(node)
            publish(node, "first_guard", "plain notes 1", "plain pinned 1", "plain kubeadm 1")
            sh(node, "apt-get update; apt-get install -y guard notes pinned kubeadm; apt-mark hold pinned runc")
            sh(node, "echo mine >/etc/guard/edited; apt-mark auto notes")
        slow_end = {"lifecycle": {"preStop": {"sleep": {"seconds": 3}}}}
        pod = {"terminationGracePeriodSeconds": 5}
        web.apply(site.first, workload("web", replicas=2, container=slow_end, pod=pod))
        cls.service = web.service(site.first)
        site.first.kubectl("rollout", "status", "deployment/web", "--timeout=90s").check()
        wait("the Service", 30, lambda: web.ask_from(cls.control, cls.service, 80))

    @property
    def cluster(self):
        return self.site.first

    def offer(self, *recipes):
        for node in self.site.nodes:
            publish(node, *recipes)

    def states(self):
        return [sh(node, STATE) for node in self.site.nodes]

    def cordoned(self):
        return [each["metadata"]["name"] for each in self.cluster.objects("nodes") if each["spec"].get("unschedulable")]

    def versions(self, name):
        return [sh(node, f"dpkg-query -W -f '${{Version}}' {name}") for node in self.site.nodes]

    @contextmanager
    def served_throughout(self):
        with Steady(self.control, [Stream("web", f"http://{self.service}/")]) as clients:
            yield
        count = clients.counts["web"]
        self.assertEqual((count.failed_first, count.requests > 20), (0, True), count)

    def assert_taken_back(self, says):
        before, boots = self.states(), self.site.everywhere(BOOT_ID)
        with self.served_throughout():
            failed = self.site.run(*UPDATE)
        self.assertRegex(" ".join(failed.err.split()), f"{self.first.name}: its update was taken back.*{says}")
        self.assertEqual((failed.code, self.states(), self.cordoned()), (1, before, []))
        self.assertEqual(
            [old == new for old, new in zip(boots, self.site.everywhere(BOOT_ID), strict=True)], [True, False, True]
        )
        for node in self.site.nodes:
            sh(node, "test ! -e /var/lib/kcluster/update")


class Updates:
    def test_machines_that_need_nothing_are_not_drained_and_a_source_that_fails_is_no_such_machine(self):
        self.assertIn("no machine needs an update", self.site.run(*UPDATE).check().out)
        source = "/etc/apt/sources.list.d/gone.list"
        sh(self.second, f"echo 'deb [trusted=yes] http://127.0.0.1:9 ./' >{source}")
        self.addCleanup(sh, self.second, f"rm {source}")
        self.assertRegex(self.site.run(*UPDATE).err, f"{self.second.name}: apt cannot read all of its sources")

    def test_status_names_a_security_update_of_a_held_package(self):
        offer_security_update(self.first, "runc 1.1.70")
        shown = self.site.run("status", *FROM_FILE).out
        self.assertRegex(shown, "warning: .*runc is held at .* 1.1.70 is waiting.*kcluster reboot --update")

    def test_a_package_that_drops_forwarded_packets_after_a_boot_harms_one_machine(self):
        self.offer("dropping_guard", "plain notes 2")
        self.assert_taken_back(r"suspects: guard 1 -> 2, guard-rules 1 \(new\), notes 1 -> 2")
        publish(self.first, "mended_guard")
        sh(self.first, "apt-get update; apt-get -y -o Dpkg::Options::=--force-confold install guard")
        self.assertEqual(
            sh(self.first, "cat /etc/guard/edited; tail -1 /etc/systemd/system/guard.service"), "mine\nExecStart=true\n"
        )

    def test_a_good_update_reaches_all_in_the_versions_that_the_first_has_passed_with(self):
        self.offer("runc 1.1.90", "runc 1.2.0", "plain notes 3", "plain pinned 2", "plain kubeadm 2")
        publish(self.second, "runc 1.1.90", "runc 1.1.91", "plain notes 3", "plain notes 4")
        lists = sh(self.first, "ls -l --full-time /var/lib/apt/lists")
        shown = self.site.drive(*UPDATE, "--dry-run")
        self.assertEqual(sh(self.first, "ls -l --full-time /var/lib/apt/lists"), lists)
        changes = {
            (each["name"], each["to"], len(each["machines"])) for each in shown["packages"] if not each["keptBack"]
        }
        self.assertEqual(changes, {("notes", "3", 3), ("runc", "1.1.90", 3)})
        self.assertLessEqual({"pinned=2", "runc=1.2.0"}, {f"{each['name']}={each['to']}" for each in shown["packages"]})
        self.assertEqual(
            [(each["machine"], each["action"]) for each in shown["plan"][-3:]],
            [
                (self.first.name, "drain, update 2 packages, reboot, check"),
                (self.second.name, "drain, update 2 packages, check"),
                (CONTROL, "drain, update 2 packages, check"),
            ],
        )
        with self.served_throughout():
            kill_at(
                self.site.laptop, ["kcluster", *UPDATE, "--progress=json"], at_action("drain, update 2 packages, check")
            )
            self.offer("runc 1.1.92", "plain notes 5")
            done = self.site.run(*UPDATE, "--except", self.first.name).check()
        self.assertIn("updated 2 and rebooted 1 of 3 machines", done.out)
        self.assertEqual((self.versions("runc"), self.versions("notes")), (["1.1.90"] * 3, ["3"] * 3))
        self.assertEqual((self.versions("pinned"), self.versions("kubeadm")), (["1"] * 3, ["1"] * 3))
        self.assertLessEqual(
            {"pinned", "runc", "notes"}, set(sh(self.second, "apt-mark showhold; apt-mark showauto").split())
        )
        self.assertEqual(self.cordoned(), [])


class Images:
    def test_a_drain_pulls_the_images_first_and_stops_for_one_that_has_vanished(self):
        internet = Internet(self.addCleanup, self.site.lab, self.site.nodes)
        registry.publish_image(internet.served, CACHE / WEB_ARCHIVE, IMAGE)
        for node in self.site.nodes[1:]:
            sh(node, "systemctl restart containerd")  # to read the certificate
        login = ["--docker-server=registry.k8s.io", "--docker-username=shop", "--docker-password=sesame"]
        self.cluster.kubectl("create", "secret", "docker-registry", "shop", *login).check()
        container = {"image": IMAGE, "imagePullPolicy": "IfNotPresent"}
        pod = {"imagePullSecrets": [{"name": "shop"}]}
        web.apply(self.cluster, workload("shop", replicas=1, container=container, pod=pod))
        self.addCleanup(self.cluster.kubectl, "delete", "deployment/shop")
        self.cluster.kubectl("rollout", "status", "deployment/shop", "--timeout=90s").check()
        where = ("get", "pods", "-l", "app=shop", "-o", "jsonpath={.items[0].spec.nodeName}")
        drained = self.cluster.read(*where)
        drain = [*REBOOT, "--if-needed", "--run=true", "--only", drained]

        with internet.switched_off():
            refused = " ".join(self.site.run(*drain).err.split())
        self.assertRegex(refused, f"none was evicted: Deployment default/shop needs {IMAGE}, which .* not found")
        challenge = internet.served / "registry.k8s.io/challenge"
        challenge.write_text('Basic realm="shop"')
        refused = self.site.run(*drain).err
        self.assertEqual(("none was evicted" in refused, "sesame" in refused), (True, False), refused)
        self.assertIn("registry.k8s.io", (internet.served.parent / "logins").read_text())
        self.assertEqual((self.cluster.read(*where), self.cordoned()), (drained, []))
        challenge.unlink()
        self.assertIn("pull the images of its pods", self.site.run(*drain).check().err)
        self.assertNotEqual(self.cluster.read(*where), drained)


class PowerCut:
    def test_after_a_power_cut_the_same_pods_run_again(self):
        def pods():
            return {
                each["metadata"]["uid"]
                for each in json.loads(self.cluster.read("get", "pods", "-l", "app=web", "-o", "json"))["items"]
                if "deletionTimestamp" not in each["metadata"]
            }

        web.serve(self.cluster, "unmanaged", self.second)
        self.addCleanup(self.cluster.kubectl, "delete", "pod/unmanaged")
        before, backup = pods(), self.control.read("/var/lib/kcluster/last-backup.json")
        self.assertIn("3 of 3 machines are shutting down", self.site.run(*REBOOT, "--off").check().out)
        wait("every machine to be off", 120, lambda: not any(node.leader() for node in self.site.nodes))
        for node in reversed(self.site.nodes):
            node.up()
        self.site.forget_neighbours()
        self.site.await_health()
        self.site.run("check", *FROM_FILE).check()
        self.assertEqual((pods(), self.cordoned()), (before, []))
        self.assertNotEqual(self.control.read("/var/lib/kcluster/last-backup.json"), backup)
        self.assertRegex(self.site.run("history", *FROM_FILE).out, "(?s)switch it off")


class PatchDay(Updates, Images, PowerCut, OnPatchedCluster):
    lab_name = "livepatch"


class PatchDayFaults(OnPatchedCluster):
    """The faults that take minutes."""

    lab_name = "livepatchfaults"

    def test_the_commands_of_every_month_work(self):
        page = (REPOSITORY / "docs/every-month.md").read_text()
        commands = re.findall(r"(?m)^kcluster (.*?) *(?:#.*)?$", page)
        self.assertEqual(len(commands), 8)
        for command in commands:
            self.site.run(*command.replace("cluster.yaml", FILE).split()).check()

    def test_a_runc_that_cannot_start_containers_harms_one_machine(self):
        self.offer("broken_runc 1.1.80")
        self.assert_taken_back("suspects: runc .* -> 1.1.80")

    def test_a_package_that_cannot_be_configured_is_taken_back(self):
        self.offer("unconfigurable_guard")
        self.assert_taken_back("no such user.*suspects: guard 1 -> 3")

    def test_a_machine_that_was_not_checked_stays_cordoned_until_the_run_is_repeated(self):
        self.offer("dropping_guard")
        before, boot = self.states(), self.first.read(BOOT_ID)

        def has_rebooted(event):
            return at_action("drain, update")(event) and not wait("its boot", 60, rebooted)

        def rebooted():
            seen = self.first.leader() and self.first.exec(["cat", BOOT_ID])
            return bool(seen) and seen.ok and seen.raw != boot

        kill_at(self.site.laptop, ["kcluster", *UPDATE, "--progress=json"], has_rebooted)
        wait("sshd", 30, lambda: self.first.exec(["systemctl", "is-active", "ssh"]).ok)
        applied = self.site.run("apply", *FROM_FILE, "--yes", "--skip-check")
        self.assertIn("it stays cordoned until its interrupted update is checked", " ".join(applied.err.split()))
        self.assertEqual(self.cordoned(), [self.first.name])
        self.assertIn("its update was taken back", " ".join(self.site.run(*UPDATE).err.split()))
        self.assertEqual((self.states(), self.cordoned()), (before, []))

    def test_a_new_kernel_that_is_left_as_the_suspect_keeps_its_machine_cordoned(self):
        self.offer("dropping_kernel")
        self.addCleanup(self.cluster.kubectl, "uncordon", self.first.name)
        self.addCleanup(sh, self.first, "systemctl stop kernel; dpkg --purge linux-image-9.9.9-lab")
        old = self.first.read("/proc/sys/kernel/osrelease").decode().strip()
        failed = " ".join(self.site.run(*UPDATE).err.split())
        self.assertRegex(failed, f"its new kernel 9.9.9-lab is the suspect .*choose {re.escape(old)} under")
        self.site.apply("--skip-check")
        self.assertEqual((self.cordoned(), self.versions("notes")), ([self.first.name], ["1"] * 3))

    def test_a_cluster_that_fails_its_check_gets_no_update(self):
        self.offer("plain notes 2")
        sh(self.second, "iptables -t mangle -I FORWARD -j DROP")
        self.addCleanup(sh, self.second, "iptables -t mangle -D FORWARD -j DROP")
        self.assertIn("fails its check already", " ".join(self.site.run(*UPDATE).err.split()))
        self.assertEqual(self.versions("notes"), ["1"] * 3)

    def test_a_power_cut_gives_pods_their_time_warns_of_a_certificate_and_may_end_with_the_workers(self):
        flush = "trap 'sleep 5; touch /out/flushed; exit' TERM; while :; do sleep 0.2; done"
        mounts = {"/usr": "/usr", "/lib": "/usr/lib", "/lib64": "/usr/lib64", "/out": "/srv"}
        container = {"command": ["/usr/bin/sh", "-c", flush]}
        container["volumeMounts"] = [{"name": path[1:], "mountPath": path} for path in mounts]
        pod = {"nodeName": self.first.name, "terminationGracePeriodSeconds": 20}
        pod["volumes"] = [{"name": path[1:], "hostPath": {"path": source}} for path, source in mounts.items()]
        web.apply(self.cluster, workload("db", replicas=1, container=container, pod=pod))
        self.addCleanup(self.cluster.kubectl, "delete", "deployment/db")
        self.cluster.kubectl("rollout", "status", "deployment/db", "--timeout=90s").check()
        certificate = f"{PKI}/front-proxy-client.crt"
        sh(self.control, SHORTEN.format(certificate, f"{PKI}/front-proxy-ca", 20, certificate))
        warned = " ".join(self.site.run(*REBOOT, "--off").check().err.split())
        self.assertRegex(warned, "front-proxy-client.crt.* expires in 20 days")
        wait("every machine to be off", 120, lambda: not any(node.leader() for node in self.site.nodes))
        self.control.up()
        wait(
            "the workers to be missed", 180, lambda: self.cluster.kubectl("get", "nodes").out.count("NotReady") == 2, 2
        )
        for node in self.site.nodes[1:]:
            node.up()
        self.site.forget_neighbours()
        self.site.await_health()
        self.site.run("check", *FROM_FILE).check()
        sh(self.first, "test -e /srv/flushed")
        self.assertEqual(self.cordoned(), [])

    def test_it_works_from_one_of_the_machines_and_with_a_worker_off(self):
        self.offer("plain notes 2")
        self.second.down()
        sh(self.control, "mkdir -p -m 700 /root/.ssh")
        for path in ("/root/machines.yaml", "/root/.ssh/id_ed25519"):
            self.control.push(self.site.laptop.read(path), path, "0600")
        wait("the worker to be missed", 90, lambda: "NotReady" in self.cluster.read("get", "nodes"), 2)
        done = kcluster(self.control, *UPDATE)
        self.assertEqual((done.code, "updated 2 and rebooted 1 of 3" in done.out), (1, True), done)
        self.assertIn(self.second.name, done.err)
        self.assertEqual(self.cordoned(), [])

    def test_a_cluster_without_scheduled_backups_gets_one_before_a_power_cut(self):
        self.second.up()
        self.site.forget_neighbours()
        sh(self.control, "kcluster etcd backup --remove-timer; rm -r /var/lib/kcluster/backups")
        self.site.await_health()
        self.site.run(*REBOOT, "--off").check()
        wait("every machine to be off", 120, lambda: not any(node.leader() for node in self.site.nodes))
        kcluster(self.control.up(), "etcd", "verify", "/var/lib/kcluster/backups").check()


class PatchDayOfOne(SharedCluster):
    """A cluster without workers."""

    @classmethod
    def setUpClass(cls):
        cls.site = ProtectedSite(own_lab(cls, "livepatchone"), (CONTROL,))
        cls.site.machines[CONTROL]["taints"] = []
        cls.site.apply("--skip-check")
        (cls.node,), cls.cluster = cls.site.nodes, cls.site.first
        publish(cls.node, "first_guard", "plain notes 1")
        sh(cls.node, "apt-get update; apt-get install -y guard notes; apt-mark hold runc")

    def paste_command(self, text):
        command = re.search("`(kcluster exec .*?)`", " ".join(text.split()))[1]
        self.site.laptop.exec(["bash", "-ec", command.replace("NAME", "guard")]).check()

    def installed(self, *names):
        return sh(self.node, f"dpkg-query -W -f '${{Version}} ' {' '.join(names)}").split()

    def test_a_bad_update_is_taken_back_and_the_rest_follows_once_its_package_is_held(self):
        publish(self.node, "unconfigurable_guard", "plain notes 2")
        failed = self.site.run(*UPDATE)
        self.assertIn("its update was taken back, and it works again", " ".join(failed.err.split()))
        self.assertEqual(self.installed("guard", "notes"), ["1", "1"])
        self.paste_command(failed.err)
        self.assertIn("updated 1 and rebooted 1 of 1", self.site.run(*UPDATE).check().out)
        self.assertEqual(self.installed("guard", "notes"), ["1", "2"])
        self.assertNotIn("SchedulingDisabled", self.cluster.read("get", "nodes"))

    def test_the_remedy_for_a_security_update_of_another_minor_version_works(self):
        offer_security_update(self.node, "runc 1.2.0")
        self.paste_command(re.search("warning: .*runc is held at .*", self.site.run("status", *FROM_FILE).out)[0])
        self.assertEqual(self.installed("runc"), ["1.2.0"])
        self.assertIn("runc", sh(self.node, "apt-mark showhold").split())
        self.assertNotIn("is held at", self.site.run("status", *FROM_FILE).out)

    def test_after_ctrl_c_a_step_that_goes_on_is_not_called_failed(self):
        self.site.settings = "apiServer: {extraArgs: [{name: audit-log-maxage, value: '30'}]}"
        self.site.write()

        def press_ctrl_c(event):
            if at_phase("swap")(event):
                sh(self.site.laptop, "pkill -INT -x 'kcluster|ssh'")  # as a terminal does

        struck = strike(self.site.laptop, EVENTS, press_ctrl_c)
        self.assertEqual((struck.code, struck.phases("failed")), (130, []), struck)
        self.assertIn(f"goes on without this command: {CONTROL}", "".join(struck.words))
        wait("the step's end", 120, lambda: self.node.exec(["pgrep", "-f", "audit-log-maxage=30"]).ok, 1)


class NextRelease(unittest.TestCase):
    """Follows docs/maintenance.md from Debian 12 to 13."""

    def test_one_machine_after_the_other(self):
        site = ProtectedSite(own_lab(type(self), "liverelease"), (CONTROL, WORKERS[0]))
        control, worker = site.nodes
        site.apply("--skip-check")
        packages = layers.ensure("release", System(ssh=True).folders(), ("trixie",), ()) / "srv/release"
        internet = Internet(self.addCleanup, site.lab, site.nodes)
        shutil.copytree(packages, internet.served / "deb.debian.org/debian/trixie")
        debian = "deb [trusted=yes] https://deb.debian.org/debian/bookworm ./\n"
        docker = "deb [trusted=yes] https://download.docker.com/linux/debian bookworm stable"
        page = (REPOSITORY / "docs/maintenance.md").read_text()
        (commands,) = re.findall(r"(?s)```sh\n(kcluster reboot[^`]*full-upgrade.*?)```", page)
        for node in (worker, control):
            node.push(debian.encode(), "/etc/apt/sources.list.d/packages.list")
            sh(node, "apt-mark hold containerd runc")
            typed = commands.replace("cluster.yaml", "/root/machines.yaml --yes", 1).replace(
                "cluster.yaml", "/root/machines.yaml"
            )
            site.laptop.exec(["bash", "-ec", typed.replace("cka-worker1", node.name)], timeout=1800).check()
            self.assertIn("trixie", node.read("/etc/os-release").decode())
        sh(worker, f"echo '{docker}' >/etc/apt/sources.list.d/docker.list")
        self.assertIn(f"{worker.name}: repair apt's sources after the upgrade of its system", site.apply())
        self.assertEqual(
            sh(worker, "cd /etc/apt/sources.list.d; stat -c %a docker.list; cat docker.list"),
            f"644\n{docker.replace('bookworm', 'trixie')}\n",
        )
        site.await_health()
