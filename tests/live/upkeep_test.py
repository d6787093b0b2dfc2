"""Certificates, keys and reboots of a whole cluster, each with one command from the file."""

import json
import re
import tempfile
import unittest
from contextlib import contextmanager
from pathlib import Path
from unittest import mock

import real_servers
from kclab import web
from kclab.cluster import configured
from kclab.parts.chosen import CURRENT
from kclab.settings import CONTROL, CONTROL_PLANES, GATEWAY, REPOSITORY
from kclab.shell import run, wait
from live.changes import kcluster, sh
from live.clusters import own_lab
from live.ended import count_of_ended, end_kubelet, kubelet_is_well, make_short_lived
from live.protected_site import FROM_FILE, ProtectedSite
from live.ssh_site import VIRTUAL_IP
from live.strike import at_action, at_phase, kill_at, strike

WORKER = "cka-worker1"
REBOOT = ["reboot", *FROM_FILE, "--yes"]
ROTATE = ["certs", "rotate-ca", *FROM_FILE, "--yes"]
BOOT_ID = "/proc/sys/kernel/random/boot_id"
WRITES_LOST_IN_A_REBOOT = 3  # the writer waits 3 s at most, while the virtual IP and etcd's leadership move
TEXTFILES = "/var/lib/prometheus/node-exporter"


class Upkeep(unittest.TestCase):
    def cordoned(self):
        return [
            each["metadata"]["name"] for each in self.site.first.objects("nodes") if each["spec"].get("unschedulable")
        ]

    def killed_at(self, action, *words):
        self.site.write()
        kill_at(self.site.laptop, ["kcluster", *words, "--progress=json"], at_action(action))

    def assert_all_differ(self, before, after):
        self.assertEqual([old == new for old, new in zip(before, after, strict=True)], [False] * len(before))


@real_servers.required
class UpkeepOfTwo(Upkeep):
    @classmethod
    def setUpClass(cls):
        cls.site = ProtectedSite(own_lab(cls, "liveupkeep2"), (CONTROL, WORKER))
        cls.control, cls.worker = cls.site.nodes
        cls.site.apply()
        cls.site.kubectl("create", "secret", "generic", "kept", "--from-literal=a=b")
        cls.data = cls.site.data()

    def test_2_a_rotation_goes_on_after_a_kill_and_the_users_kubeconfig_follows(self):
        before = self.site.everywhere("/etc/kubernetes/pki/ca.crt")
        self.killed_at("apply stage trust", *ROTATE, "cluster")
        self.site.drive(*ROTATE, "--rollback")
        self.assertEqual(self.site.everywhere("/etc/kubernetes/pki/ca.crt"), before)
        self.killed_at("apply stage sign", *ROTATE, "cluster")
        self.assertEqual(self.site.data(), self.data)
        self.site.drive(*ROTATE, "cluster")
        self.assert_all_differ(before, self.site.everywhere("/etc/kubernetes/pki/ca.crt"))
        self.assertIsNone(self.site.drive("certs", "rotate-ca", "--status", *FROM_FILE)["rotation"])
        self.assertEqual(self.site.data(), self.data)

    def test_2b_a_worker_whose_certificate_has_expired_comes_back_and_no_token_is_left(self):
        tokens = sh(self.control, "kcluster token list -o jsonpath={.token}")
        end_kubelet(self.control, self.worker)
        sh(self.worker, "mount --bind -o ro /etc/kubernetes /etc/kubernetes")
        self.assertIn(WORKER, self.site.run("certs", "recover", *FROM_FILE).err)
        self.assertEqual(sh(self.control, "kcluster token list -o jsonpath={.token}"), tokens)
        sh(self.worker, "umount /etc/kubernetes")
        self.site.drive("certs", "recover", *FROM_FILE)
        self.assertTrue(kubelet_is_well(self.worker))
        self.assertEqual(sh(self.control, "kcluster token list -o jsonpath={.token}"), tokens)

    def test_3_a_users_phase_that_times_out_is_stopped(self):
        phase = "{apiVersion: kcluster.dev/v1alpha1, kind: Phase, name: slow, command: reset, before: cleanup-node, "
        sh(self.worker, "mkdir -p /etc/kcluster/phases.d")
        self.addCleanup(sh, self.worker, "rm -r /etc/kcluster/phases.d")
        self.worker.push(f"{phase}run: echo began; sleep 999, timeout: 2s}}".encode(), "/etc/kcluster/phases.d/a.yaml")
        self.assertIn("user/slow", kcluster(self.worker, "reset", "--help").out)
        self.assertRegex(kcluster(self.worker, "reset", "--force").err, r"slow timed out after 2s:\s+began")
        self.assertFalse(self.worker.exec(["pgrep", "-f", "sleep 999"]).ok)

    def test_3c_a_command_that_is_killed_in_a_users_phase_runs_it_again(self):
        work = "echo ran >>/root/runs; [ -e /root/go ] || sleep 60"
        phase = {"apiVersion": "kcluster.dev/v1alpha1", "kind": "Phase", "name": "slow", "run": work}
        phase |= {"command": "reconfigure apply", "after": "swap"}
        self.control.push(json.dumps(phase).encode(), "/etc/kcluster/phases.d/slow.yaml")
        self.addCleanup(sh, self.control, "rm /etc/kcluster/phases.d/slow.yaml")
        change = ["reconfigure", "apply", "--yes", "--set=scheduler.extraArgs.v=1"]

        def is_running(event):
            return at_phase("user/slow")(event) and not wait(
                "it", 30, lambda: self.control.exec(["ls", "/root/runs"]).ok
            )

        self.assertTrue(strike(self.control, ["kcluster", *change, "--progress=json"], is_running).killed)
        sh(self.control, "touch /root/go")
        self.assertIn("continuing the interrupted change", kcluster(self.control, *change).check().err)
        self.assertEqual(sh(self.control, "cat /root/runs"), "ran\nran\n")
        kcluster(self.control, "reconfigure", "rollback", "--yes").check()

    def test_4_a_failure_stops_it_and_leaves_no_node_cordoned(self):
        failed = self.site.run(*REBOOT, "--run", "touch /ran; echo no such package >&2; false")
        self.assertRegex(failed.err, f"(?s){CONTROL}: exit code 1.*no such package")
        self.assertEqual((self.cordoned(), self.worker.exec(["test", "-e", "/ran"]).ok), ([], False))
        web.bring(self.worker)
        web.serve(self.site.first, "unmanaged", self.worker)
        sh(self.worker, "touch /run/reboot-required")
        self.assertIn("default/unmanaged", self.site.run(*REBOOT, "--if-needed").err)
        sh(self.worker, "systemctl mask ssh")
        self.addCleanup(sh, self.worker, "systemctl unmask ssh; systemctl start ssh")
        away = self.site.run(*REBOOT, "--if-needed", "--force", "--timeout=60s")
        self.assertRegex(away.err, f"(?s)timed out .* {WORKER} to boot.*check its console")
        self.assertEqual((away.code, self.cordoned()), (1, []))

    def test_5_prometheus_reads_the_timers_file_and_the_control_plane(self):
        self.assertIn("prometheus-node-exporter", kcluster(self.control, "status", "--install-timer").err)
        sh(self.control, f"mkdir -p {TEXTFILES}; kcluster status --install-timer")
        self.control.push(
            Path(real_servers.from_debian("prometheus-node-exporter", "prometheus-node-exporter")),
            "/usr/bin/exporter",
            "0755",
        )
        flags = f"--collector.disable-defaults --collector.textfile --collector.textfile.directory={TEXTFILES}"
        sh(self.control, f"systemd-run --uid=nobody /usr/bin/exporter {flags}")
        (recipe,) = re.findall(
            r"(?s)```sh\n(kcluster reconfigure apply.*?)```", (REPOSITORY / "docs/monitoring.md").read_text()
        )
        sh(self.control, recipe.replace("apply", "apply --yes"))
        sh(self.worker, "kcluster reconfigure node")
        self.site.kubectl("create", "serviceaccount", "prometheus")
        self.site.kubectl(
            "create",
            "clusterrolebinding",
            "prometheus",
            "--clusterrole=system:monitoring",
            "--serviceaccount=default:prometheus",
        )
        with self.prometheus(self.site.kubectl("create", "token", "prometheus").strip()) as query:
            wait("five targets", 120, lambda: query("sum(up)") == ["5"], 1)
            wait("the timer's file", 90, lambda: query("count(kcluster_etcd_database_bytes > 0)") == ["1"], 1)
            self.assertEqual(query("node_textfile_scrape_error"), ["0"])
        text = self.control.read(f"{TEXTFILES}/kcluster.prom")
        run([real_servers.from_debian("prometheus", "promtool"), "check", "metrics"], text).check()
        used = set(re.findall(r"kcluster_\w+", (REPOSITORY / "packaging/alerts.yaml").read_text()))
        self.assertEqual({name for name in used if name.encode() not in text and "_last_" not in name}, set())
        self.site.await_health()
        sh(self.control, "kcluster status --remove-timer; ! systemctl cat kcluster-metrics.timer")

    @contextmanager
    def prometheus(self, token):
        def job(port, **more):
            return {"job_name": str(port), "static_configs": [{"targets": [f"{self.control.address}:{port}"]}], **more}

        secure = {
            "scheme": "https",
            "tls_config": {"insecure_skip_verify": True},
            "authorization": {"credentials": token},
        }
        jobs = [job(9100), job(2381), job(10249), job(10257, **secure), job(10259, **secure)]
        config = {
            "global": {"scrape_interval": "3s"},
            "scrape_configs": jobs,
            "rule_files": [f"{REPOSITORY}/packaging/alerts.yaml"],
        }
        inside = ["ip", "netns", "exec", self.site.lab.switch]

        def query(text):
            answer = run(
                [
                    *inside,
                    "curl",
                    "-sf",
                    "--noproxy",
                    "*",
                    f"http://{GATEWAY}:9090/api/v1/query",
                    "--data-urlencode",
                    f"query={text}",
                ]
            )
            return [each["value"][1] for each in json.loads(answer.out)["data"]["result"]] if answer.ok else []

        with tempfile.TemporaryDirectory() as folder:
            Path(folder, "config").write_text(json.dumps(config))
            argv = [
                real_servers.from_debian("prometheus", "prometheus"),
                f"--config.file={folder}/config",
                f"--storage.tsdb.path={folder}/data",
            ]
            with real_servers.running([*inside, *argv], f"{folder}/log"):
                yield query


class AlertRules(unittest.TestCase):
    def test_each_fires_for_its_fault_and_none_for_a_healthy_cluster(self):
        run(
            [
                real_servers.from_debian("prometheus", "promtool"),
                "test",
                "rules",
                str(Path(__file__).with_name("alerts.yaml")),
            ]
        ).check()


class UpkeepOfFour(Upkeep):
    @classmethod
    def setUpClass(cls):
        cls.site = ProtectedSite(own_lab(cls, "liveupkeep4"), (*CONTROL_PLANES, WORKER))
        cls.site.document["endpoint"] = {"virtualIP": VIRTUAL_IP}
        with mock.patch.dict(cls.site.document, encryptSecrets=False):
            cls.site.apply()
        cls.site.kubectl("create", "secret", "generic", "kept", "--from-literal=a=b")
        cls.data = cls.site.data()

    def tearDown(self):
        self.site.await_health()
        self.assertEqual({name: self.site.data()[name] for name in self.data}, self.data)

    def test_2_secrets_are_encrypted_on_all_control_planes(self):
        self.killed_at("enable", "encryption", "enable", *FROM_FILE)
        self.site.drive("encryption", "enable", *FROM_FILE)
        status = self.site.drive("encryption", "status", *FROM_FILE)["encryption"]
        self.assertEqual([each["state"] for each in status["controlPlanes"]], ["same"] * 3)
        self.assertEqual([each["provider"] for each in status["stored"]], ["secretbox"])

    def test_2b_the_key_is_rotated_and_the_encryption_disabled(self):
        def stored():
            status = self.site.drive("encryption", "status", *FROM_FILE)["encryption"]
            self.assertEqual([each["state"] for each in status["controlPlanes"]], ["same"] * 3)
            (only,) = status["stored"]
            return only["provider"], only.get("key")

        self.site.drive("encryption", "enable", *FROM_FILE)
        _, old_key = stored()
        self.site.drive("encryption", "rotate", *FROM_FILE)
        provider, key = stored()
        self.assertEqual((provider, key == old_key), ("secretbox", False))
        self.site.drive("encryption", "disable", *FROM_FILE)
        status = self.site.drive("encryption", "status", *FROM_FILE)["encryption"]
        self.assertEqual([each["state"] for each in status["controlPlanes"]], ["none"] * 3)

    def test_3_all_reboot_without_an_outage_and_a_cordon_of_the_users_stays(self):
        self.site.kubectl("cordon", CONTROL_PLANES[1])
        before = self.site.everywhere(BOOT_ID)
        words = [*REBOOT, "--run", "echo patched >>/var/patches"]
        with self.site.writing("reboot") as acknowledged:
            third = lambda event: event["machine"] == CONTROL_PLANES[2] and event["event"] == "began"  # noqa: E731
            self.site.write()
            self.assertTrue(strike(self.site.laptop, ["kcluster", *words, "--progress=json"], third).killed)
            rest = [each["machine"] for each in self.site.drive(*words)["performed"]]
        self.assertEqual(rest, [CONTROL_PLANES[2], WORKER])
        self.assert_all_differ(before, self.site.everywhere(BOOT_ID))
        self.assertEqual(
            (self.site.everywhere("/var/patches"), self.cordoned()), ([b"patched\n"] * 4, [CONTROL_PLANES[1]])
        )
        self.assertLessEqual(acknowledged.keys(), self.site.data().keys())
        numbers = [int(data["n"]) for data in acknowledged.values()]
        lost = max(numbers) - len(numbers)
        self.assertLessEqual(lost, 3 * WRITES_LOST_IN_A_REBOOT, f"of {max(numbers)} writes")

    def test_5_leaked_cas_are_replaced(self):
        before = self.site.everywhere("/etc/kubernetes/pki/ca.crt")
        self.site.drive(*ROTATE, "all", "--compromised")
        self.assert_all_differ(before, self.site.everywhere("/etc/kubernetes/pki/ca.crt"))

    def test_6_everything_has_expired(self):
        for node in self.site.nodes[:3]:
            make_short_lived(node, configured(node, CURRENT, None, VIRTUAL_IP), "--no-restart")
        for node in self.site.nodes:
            end_kubelet(self.site.nodes[0], node)
        wait("their expiry", 180, lambda: count_of_ended(self.site.nodes[2]) >= 10, 5)
        self.site.drive("certs", "recover", *FROM_FILE)
        self.assertEqual([count_of_ended(node) for node in self.site.nodes[:3]], [0, 0, 0])
