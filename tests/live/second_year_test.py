"""A cluster ages as public reports describe. Each fault is named before it stops anything, and somebody hears of it."""

import base64
import json
import re
import subprocess
import time
from datetime import datetime, timedelta, timezone

import yaml

from kclab import web
from kclab.settings import CONTROL, GATEWAY, KUBERNETES, WORKERS
from kclab.shell import run, wait
from live import ended
from live.changes import kcluster, result, sh
from live.clusters import own_lab
from live.findings import KUBECTL, ONLY_BY_HAND, ROUND, TOKEN, Findings, Inbox
from live.lived_in import CLAIM_SPEC, item, workload
from live.protected_site import FROM_FILE, ProtectedSite
from live.shared_cluster import SharedCluster
from live.ssh_site import APPLY, FILE
from live.tenants import ADMISSION, NEW_PODS, only_in

PKI = "/etc/kubernetes/pki"
SIZES = "/var/lib/kcluster/monitor/sizes.json"
QUOTA = 48 << 20
ETCD = f"{PKI}/etcd"
GATEWAY_OF_ETCD = (
    f"curl -sf --cacert {ETCD}/ca.crt --cert {ETCD}/server.crt --key {ETCD}/server.key https://127.0.0.1:2379"
)
# openssl checks a request's signature, so the request gets the CA's key, and the certificate its old one.
SHORTEN = """openssl x509 -in {0} -pubkey -noout >/root/public
openssl x509 -in {0} -key {1}.key | openssl x509 -x509toreq -key {1}.key -copy_extensions copy -out /root/request \
  -ext keyUsage,extendedKeyUsage,subjectAltName
openssl x509 -req -in /root/request -copy_extensions copy -force_pubkey /root/public -CA {1}.crt -CAkey {1}.key \
  -days {2} -out {3}"""
NEW_KEY = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"]


class OnAgingCluster(Findings, SharedCluster):
    @classmethod
    def setUpClass(cls):
        cls.site = site = ProtectedSite(own_lab(cls, cls.lab_name), (CONTROL, WORKERS[0]), KUBERNETES)
        cls.worker = site.nodes[1]
        cls.inbox = Inbox(cls.enterClassContext, site.lab)
        site.document |= {"notify": cls.inbox.notify(), "renewCertificates": True}
        site.machines[CONTROL]["taints"] = []
        site.settings = f"etcd: {{local: {{extraArgs: [{{name: quota-backend-bytes, value: '{QUOTA}'}}]}}}}"
        cls.created = site.run(*APPLY, "--skip-check").check()
        for node in site.nodes:
            sh(node, ONLY_BY_HAND)
            web.bring(node)
        wait("no finding", 120, lambda: not result(site.nodes[0], "status")["findings"], 1)
        cls.first_messages = cls.inbox.new_messages()

    @property
    def cluster(self):
        return self.site.first

    def tearDown(self):
        """The next test begins without news."""
        self.control.exec(["sh", "-c", ROUND])
        self.inbox.new_messages()

    def create(self, space, *objects):
        listed = [each | {"metadata": each["metadata"] | {"namespace": space}} for each in objects]
        web.apply(self.cluster, {"apiVersion": "v1", "kind": "List", "items": [item("Namespace", space), *listed]})

    def upgrade_plan(self):
        shown = kcluster(self.control, "upgrade", "apply", KUBERNETES, "--dry-run")
        return shown.out + shown.err

    def await_rollout(self, space, name):
        self.cluster.kubectl("-n", space, "rollout", "status", f"deployment/{name}", "--timeout=90s").check()


class Messages:
    def test_a_healthy_cluster_sends_only_the_test_message_and_its_heartbeat(self):
        self.assertRegex(self.first_messages[0], "^cluster .*: test message")
        beats = len(self.inbox.requests(f"/alive/{TOKEN}"))
        self.assertEqual(self.news(), [])
        self.assertEqual(len(self.inbox.requests(f"/alive/{TOKEN}")), beats + 2)
        self.assertEqual(self.site.apply("--dry-run"), [])
        printed = kcluster(self.control, "config", "print", "machines").check().out
        self.assertIn("urlEnv: KCLUSTER_NOTIFY_URL", printed)
        logs = sh(self.control, "cat /var/log/kcluster/* /etc/systemd/system/kcluster-*.service; journalctl")
        self.assertNotIn(TOKEN, printed + logs + self.created.out + self.created.err)
        self.assertEqual(sh(self.control, f"grep -rl {TOKEN} /var/lib/kcluster /etc | xargs stat -c %a"), "600\n")

    def test_without_sudo_the_health_is_unknown(self):
        sh(self.control, "install -D -o ubuntu /etc/kubernetes/admin.conf /home/ubuntu/.kube/config")
        for before in (":", "rm -f ~/.kube/config"):
            seen = self.control.exec(["su", "-", "ubuntu", "-c", f"{before}; kcluster status --exit-code"])
            self.assertEqual((seen.code, "sudo" in seen.out, "UNHEALTHY" in seen.out), (4, True, False), seen)

    def test_a_message_that_is_refused_comes_later_and_the_heartbeat_stops_meanwhile(self):
        refusal = self.inbox.record.with_suffix(".refuse")
        refusal.touch()
        self.addCleanup(refusal.unlink, missing_ok=True)
        sh(self.control, "systemctl disable --now kcluster-certs-renew.timer")
        self.assertFalse(self.control.exec(["sh", "-c", ROUND]).ok)
        note = sh(self.control, "cat /var/lib/kcluster/timer-failures/kcluster-monitor.json")
        self.assertEqual(("status 500" in note, TOKEN in note), (True, False), note)
        refusal.unlink()
        self.assert_found("service-disabled", "the renewal timer is stopped and disabled", "warning")
        self.assertEqual(self.site.apply("--skip-check"), [f"{CONTROL}: enable and start the renewal timer"])
        self.assert_gone("the renewal timer")

    def test_a_workers_own_finding_reaches_a_message_though_it_has_no_url(self):
        self.assertEqual(sh(self.worker, f"grep -rl {TOKEN} /var/lib/kcluster /etc || true"), "")
        sh(self.worker, "systemctl disable kubelet")
        (line,) = re.findall("(?m)^warning: .*kubelet.*", self.site.run("status", *FROM_FILE).out)
        (message,) = self.news()
        self.assertRegex(message, f"(?m)^warning: .*{self.worker.name}.*kubelet.*` on {self.worker.name}")
        self.paste(line)
        self.assert_gone("kubelet")


class Certificates:
    def serve_webhook(self, days):
        """Its certificate expires in so many days; a negative number is in the past."""
        folder = self.site.lab.folder
        request = ["openssl", "req", "-new", *NEW_KEY, "-keyout", str(folder / "key"), "-subj", "/CN=gate"]
        csr = run([*request, "-addext", "subjectAltName=DNS:gate.policy.svc"]).check().raw
        sign = ["openssl", "x509", "-req", "-key", str(folder / "key"), "-days", str(days), "-copy_extensions=copy"]
        certificate = run(sign, csr).check().raw
        (folder / "gate.pem").write_bytes((folder / "key").read_bytes() + certificate)
        target = {
            "service": {"namespace": "policy", "name": "gate"},
            "caBundle": base64.b64encode(certificate).decode(),
        }
        hook = {"name": "gate.example.com", "clientConfig": target, "rules": [NEW_PODS], "sideEffects": "None"}
        hook |= {"namespaceSelector": only_in("shop"), "admissionReviewVersions": ["v1"]}
        web.apply(self.cluster, item("ValidatingWebhookConfiguration", "gate", ADMISSION, webhooks=[hook]))

    def test_a_webhooks_certificate_is_named_before_it_expires_and_when_it_has(self):
        self.serve_webhook(400)
        port = Inbox(self.enterContext, self.site.lab, self.site.lab.folder / "gate.pem").port
        endpoints = item(
            "EndpointSlice", "gate", "discovery.k8s.io/v1", {"labels": {"kubernetes.io/service-name": "gate"}}
        )
        endpoints |= {"addressType": "IPv4", "endpoints": [{"addresses": [GATEWAY]}], "ports": [{"port": port}]}
        self.create("policy", item("Service", "gate", spec={"ports": [{"port": 443}]}), endpoints)
        self.create("shop", workload("web", replicas=1))
        self.await_rollout("shop", "web")
        self.assertEqual(self.findings(), [])
        self.serve_webhook(20)
        self.assert_found("webhook-certificate", r"certificate of policy/gate.* expires in 20 days", "warning")

        self.serve_webhook(-1)
        self.cluster.kubectl("-n", "shop", "delete", "pods", "--all").check()
        line = self.assert_found("webhook-certificate", "certificate of policy/gate.* has expired.* requests fail")
        self.assertEqual(len(self.findings()), 1)
        checked = self.site.run("check", *FROM_FILE, "--timeout=5s")
        self.assertEqual((checked.code, "has expired" in checked.err, "webhooks: ok" in checked.out), (1, True, False))
        self.paste(line)
        self.cluster.kubectl("-n", "shop", "rollout", "restart", "deployment/web").check()
        self.await_rollout("shop", "web")
        self.assert_gone("policy/gate")

    def test_a_certificate_with_three_days_left_is_named_with_the_timer_that_fails(self):
        file = f"{PKI}/front-proxy-client.crt"
        sh(self.control, SHORTEN.format(file, f"{PKI}/front-proxy-ca", 3, file))
        unit = "/etc/systemd/system/kcluster-certs-renew.service"
        sh(
            self.control,
            f'sed -i \'s|^ExecStart="[^"]*"|ExecStart=/opt/gone/kcluster|\' {unit}; systemctl daemon-reload',
        )
        line = self.assert_found("expires-soon", "front-proxy-client.crt.* expires in 3 days")
        self.assertIn("/opt/gone/kcluster is missing", self.findings()[1]["what"])
        self.assertIn("renew all --within-days 30 -f " + FILE, line)
        self.assertIn("front-proxy-client.crt", self.site.run("reboot", *FROM_FILE, "--dry-run").check().err)
        self.assertIn("the renewal timer", "".join(self.site.apply("--skip-check")))
        self.paste(line)
        self.assert_gone("front-proxy-client.crt")

    def short_lived(self, kubeconfig):
        config = yaml.safe_load(kubeconfig)
        user = config["users"][0]["user"]
        self.control.push(base64.b64decode(user["client-certificate-data"]), "/root/user.crt")
        short = sh(self.control, SHORTEN.format("/root/user.crt", f"{PKI}/ca", 4, "/dev/stdout"))
        user["client-certificate-data"] = base64.b64encode(short.encode()).decode()
        return json.dumps(config).encode()

    def test_the_kubeconfigs_on_the_laptop_and_on_the_node(self):
        own = "/root/.kube/config"
        self.control.push(self.short_lived(self.control.read("/etc/kubernetes/admin.conf")), own, "0600")
        self.paste(self.assert_found("kubeconfig-expires", f"{own} expires in 4 days"))
        self.assert_gone(own)

        self.site.laptop.push(self.short_lived(self.site.laptop.read(own)), own, "0600")
        status = self.site.run("status", "--exit-code", *FROM_FILE)
        (line,) = re.findall("(?m)^problem: .*", status.out)
        self.assertEqual((status.code, "expires in 4 days" in line), (5, True), status)
        self.assertIn(line, self.site.run("doctor", *FROM_FILE).out)
        self.assertIn(line, self.site.run("certs", "check-expiration", *FROM_FILE).out)
        self.assertEqual(self.site.run("certs", "check-expiration", *FROM_FILE, "--warn-days=30").code, 1)
        self.assertIn("expires in 4 days", self.site.run(*APPLY, "--dry-run").check().err)
        self.paste(line)
        self.site.run("status", "--exit-code", *FROM_FILE).check()

    def test_the_cluster_announces_the_end_of_the_laptops_credential(self):
        own, stored = "/root/.kube/config", "/var/lib/kcluster/access.json"
        self.site.laptop.push(self.short_lived(self.site.laptop.read(own)), own, "0600")
        config = yaml.safe_load(self.site.laptop.read(own))
        self.control.push(base64.b64decode(config["users"][0]["user"]["client-certificate-data"]), "/root/user.crt")
        end = sh(self.control, 'date -u +%FT%TZ -d "$(openssl x509 -in /root/user.crt -noout -enddate | cut -d= -f2)"')
        aged = json.loads(self.control.read(stored))
        for each in aged["credentials"].values():
            each |= {"issued": "2020-01-01T00:00:00Z", "expires": end.strip()}
        self.control.push(json.dumps(aged).encode(), stored, "0600")
        self.cluster.kubectl("-n", "kube-system", "delete", "configmap/kcluster-access").check()
        (message,) = self.news()
        self.assertRegex(message, "(?m)^warning: the kubeconfig of root@.* expires in 4 days.*`kcluster apply -f FILE`")
        self.assertIn('finding{name="credential-expires"', kcluster(self.control, "status", "-o", "prometheus").out)
        self.assertIn("credential-expires", kcluster(self.control, "doctor", "-o", "json").out)
        (line,) = re.findall("(?m)^.*expires in 4 days.*", self.site.run("status", *FROM_FILE).out)
        self.paste(line)
        self.assert_gone("the kubeconfig of root@")


class Space:
    def fill_etcd(self, share):
        self.create("bulk")
        self.control.push(b"x" * 1_000_000, "/root/bulk")
        while result(self.control, "etcd", "status")["etcd"]["members"][0]["dbSize"] < share * QUOTA:
            sh(
                self.control,
                KUBECTL + "for n in 1 2; do kubectl -n bulk create cm c$(date +%N) --from-file=/root/bulk; done",
            )

    def empty_etcd(self):
        self.cluster.kubectl("-n", "bulk", "delete", "configmaps", "--all").check()
        revision = json.loads(sh(self.control, f"{GATEWAY_OF_ETCD}/v3/maintenance/status -d {{}}"))["header"][
            "revision"
        ]
        kcluster(self.control, "etcd", "compact", revision).check()

    def test_etcd_near_its_quota_is_a_problem_and_the_monitor_defragments_it(self):
        self.addCleanup(self.cluster.kubectl, "delete", "namespace/bulk", "--wait=false")
        self.fill_etcd(0.82)
        self.assertIn(str(2 * QUOTA), self.assert_found("etcd-quota", "of its quota of 50 MB"))
        self.assertIn("of its quota", self.upgrade_plan())
        self.empty_etcd()
        wait("unused space", 30, lambda: "etcd defrag" in self.findings()[0]["remedy"]["command"], 1)
        with self.site.writing("defragmented") as acknowledged:
            sh(self.control, f"rm {SIZES}; {ROUND}")  # as if an hour had passed
        self.assertEqual(sorted(int(each["n"]) for each in acknowledged.values()), [*range(1, len(acknowledged) + 1)])
        self.assert_gone("of its quota")

    def test_a_disk_that_fills_up_is_named_with_its_rate(self):
        """The lab's own disk may be less than half full, and then gets no forecast."""
        store = "/var/lib/containers/storage"
        sh(self.control, f"mkdir -p {store}; mount -t tmpfs -o size=50M small {store}; fallocate -l 30M {store}/image")
        self.addCleanup(sh, self.control, f"umount {store}")
        sh(self.control, f"rm -f {SIZES}; {ROUND}")
        sizes = json.loads(self.control.read(SIZES))
        self.assertIn(f"{self.worker.name}:/var/lib/kubelet", sizes)
        disk = f"{CONTROL}:{store}"
        (last,) = sizes[disk][-1:]
        a_day = (last["limit"] - last["used"]) // 10

        def sample(days):
            when = datetime.now(timezone.utc) - timedelta(days=days)
            return last | {"time": when.strftime("%Y-%m-%dT%H:%M:%SZ"), "used": last["used"] - int(days * a_day)}

        self.control.push(
            json.dumps(sizes | {disk: [sample(n / 4) for n in range(12, -1, -1)]}).encode(), SIZES, "0600"
        )
        line = self.assert_found("disk-filling", f"{store} on {CONTROL} has .* a day, that is in (?:9|10|11) days")
        self.paste(line)
        self.control.push(json.dumps(sizes).encode(), SIZES, "0600")
        self.assert_gone("the disk of")


class Workloads:
    def test_a_workload_that_is_refused_its_pods(self):
        self.create("team", item("ResourceQuota", "none", spec={"hard": {"pods": "0"}}))
        self.create("team", workload("api", replicas=1))
        line = self.assert_found("no-pods", "Deployment team/api is down, and cannot get a pod.* exceeded quota")
        self.assertIn("ReplicaFailure", self.paste(line).out)
        self.cluster.kubectl("-n", "team", "delete", "deployment/api").check()
        self.assert_gone("team/api")

    def test_check_finds_the_old_pods_that_have_lost_their_network(self):
        self.create("old", workload("app", replicas=1, pod={"nodeName": self.worker.name}))
        self.await_rollout("old", "app")
        newest = "ip -o link show type veth | tail -1 | cut -d' ' -f2 | cut -d@ -f1"
        sh(self.worker, f"ip link set $({newest}) nomaster; ip neighbour flush all")
        failed = self.site.run("check", *FROM_FILE)
        self.assertRegex(failed.err, "new pods work, but old/app-.* cannot be reached")
        self.paste(re.search("replace them: .*", failed.err)[0])
        self.await_rollout("old", "app")
        kcluster(self.control, "check").check()

    def test_a_dead_workers_volume_is_called_lost_and_its_application_starts_again(self):
        def volume(name, node):
            term = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": [node]}]}
            spec = {"capacity": {"storage": "1Mi"}, "accessModes": ["ReadWriteOnce"], "local": {"path": "/mnt"}}
            return item(
                "PersistentVolume", name, spec=spec | {"nodeAffinity": {"required": {"nodeSelectorTerms": [term]}}}
            )

        web.apply(self.cluster, volume("first", self.worker.name))
        orders = item("PersistentVolumeClaim", "orders", metadata={"labels": {"chart": "shop"}}, spec=CLAIM_SPEC)
        pod = {"volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": "orders"}}]}
        self.create("store", orders, workload("db", replicas=1, pod=pod))
        self.await_rollout("store", "db")
        self.site.destroy(self.worker.name)
        self.assert_found("not-ready", f"{self.worker.name} is not ready", is_for_doctor=False)
        del self.site.machines[self.worker.name]
        self.assertIn(
            "the data of the claim store/orders is lost", self.site.run(*APPLY, "--prune", "--skip-check").check().err
        )
        wait("one finding", 120, lambda: [each["name"] for each in self.findings()] == ["volume-lost"], 1)
        line = self.assert_found("volume-lost", "the data of the claim store/orders is lost: it was only on")
        web.apply(self.cluster, volume("second", CONTROL))
        self.paste(line)
        self.await_rollout("store", "db")
        self.assertEqual(
            self.cluster.read("-n", "store", "get", "pvc/orders", "-o", "jsonpath={..labels.chart}"), "shop"
        )
        self.assert_gone("store/orders")


class SecondYear(Messages, Certificates, Space, Workloads, OnAgingCluster):
    lab_name = "liveyear"


class SecondYearOutages(OnAgingCluster):
    """The faults that take minutes."""

    lab_name = "liveyearout"

    def test_a_failing_backup_outlasts_a_reboot_which_sends_nothing_itself(self):
        backups = "/var/lib/kcluster/backups"
        sh(self.control, f"mount --bind -o ro {backups} {backups}; ! systemctl start kcluster-etcd-backup")
        sh(self.control, f"umount {backups}")
        self.assert_found("backup-failing", "the last scheduled backup failed.*ead-only")
        found = set()
        argv = self.site.laptop.command(["kcluster", "reboot", *FROM_FILE, "--yes"])
        with subprocess.Popen(argv, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as reboot:
            while reboot.poll() is None:
                if self.control.leader():
                    look = f"{ROUND}; kcluster status -o json"
                    seen = self.control.exec(["sh", "-c", f"test -s /run/kcluster/apply.lock && {{ {look}; }}"])
                    found |= {each["name"] for each in json.loads(seen.out or "{}").get("findings", [])}
                time.sleep(3)
        self.assertEqual((reboot.returncode, self.inbox.new_messages(), found), (0, [], {"backup-failing"}))
        status = self.site.run("status", *FROM_FILE).out
        self.paste(re.search("(?m)^problem: .*backup failed.*ead-only.*", status)[0])
        self.assert_gone("backup failed")

    def test_a_control_plane_under_disk_pressure_names_kubeadms_copies_and_stops_an_upgrade(self):
        config, copy = "/var/lib/kubelet/config.yaml", "/etc/kubernetes/tmp/kubeadm-backup-etcd-2026-01-02-03-04-05"
        sh(self.control, f"mkdir -p {copy}; head -c 80M /dev/zero >{copy}/db; cp {config} /root/kubelet.yaml")
        moved = {"evictionHard": {"nodefs.available": "99%"}, "imageMinimumGCAge": "9h"}
        self.control.push(yaml.dump(yaml.safe_load(self.control.read(config)) | moved).encode(), config)
        sh(self.control, "systemctl restart kubelet")
        line = self.assert_found("pressure", f"{CONTROL} has DiskPressure")
        self.assertIn("kubeadm's old copies of etcd (84 MB)", line)
        self.assertRegex(self.upgrade_plan(), "NodePressure.* has DiskPressure")
        self.paste(line)
        sh(self.control, f"test ! -e {copy}; cp /root/kubelet.yaml {config}; systemctl restart kubelet")
        web.bring(self.control)
        self.assert_gone("DiskPressure")

    def test_a_ca_with_five_days_left_is_rotated(self):
        ca = f"{PKI}/front-proxy-ca"
        sh(self.control, f"openssl x509 -in {ca}.crt -key {ca}.key -days 5 -out {ca}.crt")
        line = self.assert_found("ca-expires-soon", "front-proxy-ca.crt expires in 5 days")
        self.assertIn("rotate-ca", kcluster(self.control, "certs", "check-expiration", "--warn-days=30").err)
        self.paste(line, "--yes")
        self.assert_gone("front-proxy-ca.crt")

    def test_after_all_has_expired_there_is_one_remedy_and_the_timer_applies_it(self):
        for name in ("apiserver", "apiserver-kubelet-client"):
            sh(self.control, SHORTEN.format(f"{PKI}/{name}.crt", f"{PKI}/ca", -1, f"{PKI}/{name}.crt"))
        sh(self.control, SHORTEN.format(f"{ETCD}/server.crt", f"{ETCD}/ca", -1, f"{ETCD}/server.crt"))
        for node in self.site.nodes:
            ended.end_kubelet(self.control, node)
        for command in ("doctor", "status"):
            seen = self.site.run(command, *FROM_FILE)
            remedies = set(re.findall(r"kcluster (?:certs|etcd) [a-z-]+[^`\n]*", seen.out + seen.err))
            self.assertEqual(remedies, {f"kcluster certs recover -f {FILE}"}, seen)
        (message,) = self.news()
        self.assertRegex(message, "the cluster is down: .* has expired.*certs recover")
        sh(self.control, "systemctl start kcluster-certs-renew.service")
        self.cluster.kubectl("get", "nodes").check()
        self.site.run("certs", "recover", *FROM_FILE).check()
        self.assert_gone("the cluster is down", 60)
